"""Claims a job, and watches until the worker's lease expires."""

import sys

from etcd3gw.client import Etcd3Client

host, port = sys.argv[1].split(":")
client = Etcd3Client(host, int(port), timeout=60)

client.put("/job/state", "waiting")
[(state, job)] = client.get("/job/state", metadata=True)
print("the job is", state.decode())

for worker in ["worker-1", "worker-2"]:
    print(worker, "claimed it:", client.replace("/job/state", "waiting", worker))

client.put("/job/alive", "worker-1", lease=client.lease(ttl=5))

start = int(job["mod_revision"]) + 1
events, cancel = client.watch_prefix("/job/", start_revision=start)
try:
    for event in events:
        kind = event.get("type", "PUT")  # JSON omits the default type.
        print(kind, event["kv"]["key"].decode())
        if kind == "DELETE":
            break
finally:
    cancel()
