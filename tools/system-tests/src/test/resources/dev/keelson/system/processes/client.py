"""Calls of a program that uses python-etcd3, over TLS: PORT AUTHORITY CERTIFICATE KEY."""
import sys

import etcd3

port, authority, certificate, key = sys.argv[1:]
client = etcd3.client(
    host="127.0.0.1", port=int(port), ca_cert=authority, cert_cert=certificate, cert_key=key, timeout=60
)
events, cancel = client.watch("python/a")
client.put("python/a", "1")
assert client.get("python/a")[0] == b"1"

lease = client.lease(600)
swapped, _ = client.transaction(
    compare=[client.transactions.value("python/a") == "1"],
    success=[client.transactions.put("python/a", "2", lease=lease)],
    failure=[],
)
assert swapped
assert [next(events).value, next(events).value] == [b"1", b"2"]
cancel()

lease.revoke()
assert list(client.get_prefix("python/")) == []
print("done")
