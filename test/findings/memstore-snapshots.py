"""Lets an object of RBD grow between snapshots, moves its PG to another OSD, and prints which snapshots have wrong data."""
import json, os, time, rados, rbd

cluster = rados.Rados(conffile="")
cluster.connect()
io = cluster.open_ioctx("images")


def command(prefix, **args):
    code, data, text = cluster.mon_command(json.dumps({"prefix": prefix, "format": "json", **args}), b"")
    assert code == 0, text
    return json.loads(data or "null")


def wrong():
    return [name for name in snapshots if rbd.Image(io, "disk", snapshot=name, read_only=True).read(0, 8192) != snapshots[name]]


rbd.RBD().create(io, "disk", 8192, order=13)
content, snapshots = bytearray(8192), {}
with rbd.Image(io, "disk") as image:
    for number, offset in enumerate((0, 5000, 6000, 7000)):
        content[offset : offset + 999] = written = os.urandom(999)
        image.write(written, offset)
        image.flush()
        image.create_snap(f"s{number}")
        snapshots[f"s{number}"] = bytes(content)
    place = command("osd map", pool="images", object=f"{image.block_name_prefix()}.{0:016x}")
print("wrong before the move:", wrong())


def has_moved():
    cluster.wait_for_latest_osdmap()
    code, data, _ = cluster.pg_command(place["pgid"], json.dumps({"prefix": "query", "pgid": place["pgid"]}), b"")
    return code == 0 and json.loads(data)["state"] == "active+clean" and json.loads(data)["acting"] != place["acting"]


command("osd out", ids=[str(place["acting"][0])])
end = time.monotonic() + 120
while not has_moved():
    assert time.monotonic() < end, "timeout"
    time.sleep(0.1)
print("wrong after the move:", wrong())
