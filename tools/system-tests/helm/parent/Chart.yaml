apiVersion: v2
name: parent
description: Depends on Keelson in the ways that the charts of APISIX and Milvus depend on etcd
version: 0.1.0
dependencies:
  - {name: keelson, alias: etcd, version: 0.4.0, condition: etcd.enabled}
