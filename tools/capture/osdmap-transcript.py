#!/usr/bin/python3
"""Runs the commands of an osdmap transcript against a running cluster and writes down its replies.

    tools/capture/osdmap-transcript.py ceph.conf test/fixture/service/osdmap/weight-set.ndjson

A line is {"command", "input"? or "inputBase64"?, "code", "text", "data"? or "base64"?}. Commands are sent as they stand,
in order, to a cluster that was just made; see test/fixture/service/osdmap/README.md.
"""
import base64
import json
import sys

import rados

TIMEOUT_SECONDS = "20"


def input_of(line: dict) -> bytes:
    if "inputBase64" in line:
        return base64.b64decode(line["inputBase64"])
    return line.get("input", "").encode("latin1")


def output_of(data: bytes) -> dict:
    if not data:
        return {}
    return {"data": data.decode()} if data.isascii() else {"base64": base64.b64encode(data).decode()}


def main() -> None:
    conf, path = sys.argv[1:3]
    with open(path, encoding="utf-8") as file:
        lines = [json.loads(line) for line in file if line.strip()]
    cluster = rados.Rados(conffile=conf, conf={"rados_mon_op_timeout": TIMEOUT_SECONDS})
    cluster.connect(timeout=10)
    with open(path, "w", encoding="utf-8") as file:
        for line in lines:
            code, data, text = cluster.mon_command(json.dumps(line["command"]), input_of(line))
            asked = {key: line[key] for key in ("command", "input", "inputBase64") if key in line}
            answer = {**asked, "code": code, "text": text, **output_of(data)}
            file.write(json.dumps(answer) + "\n")
    cluster.shutdown()


main()
