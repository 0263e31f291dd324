# Prepended to cephadm's manager module under Python 3.13. Its `import` initialises a native library twice in a subinterpreter, which
# the library of `cryptography` refuses. This initialises it once.
import ctypes
import glob
import sys

_library = ctypes.PyDLL(glob.glob("/usr/lib/python3/dist-packages/cryptography/hazmat/bindings/_rust*.so")[0])
_library.PyInit__rust.restype = ctypes.py_object
sys.modules["cryptography.hazmat.bindings._rust"] = _library.PyInit__rust()

