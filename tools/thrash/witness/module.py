"""A manager module that appends the number of its keys to the file `counts` whenever it starts."""
import os

from mgr_module import MgrModule


class Module(MgrModule):
    NOTIFY_TYPES = []

    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        with open(os.path.join(os.path.dirname(__file__), "counts"), "a") as counts:
            print(len(self.get_store_prefix("host")), file=counts)
