# One object of each kind that a control plane does not write by itself, as small as is valid. Some are
# refused at first, so all are applied until that succeeds. Nothing of them runs.
{apiVersion: v1, kind: Namespace, metadata: {name: kinds}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: one, namespace: kinds}, data: {value: first}}
---
{apiVersion: v1, kind: Secret, metadata: {name: one, namespace: kinds}, stringData: {value: secret}}
---
{apiVersion: v1, kind: LimitRange, metadata: {name: one, namespace: kinds}, spec: {limits: []}}
---
{apiVersion: v1, kind: ResourceQuota, metadata: {name: one, namespace: kinds}, spec: {hard: {pods: "50"}}}
---
{apiVersion: v1, kind: Service, metadata: {name: one, namespace: kinds}, spec: {ports: [{port: 80}], selector: {app: one}}}
---
{apiVersion: v1, kind: Node, metadata: {name: one}}
---
# Refused until the namespace has its service account.
apiVersion: v1
kind: Pod
metadata: {name: one, namespace: kinds}
spec: {schedulerName: nobody, containers: [{name: one, image: none}]}
---
apiVersion: v1
kind: PodTemplate
metadata: {name: one, namespace: kinds}
template: {spec: {containers: [{name: one, image: none}]}}
---
apiVersion: v1
kind: ReplicationController
metadata: {name: one, namespace: kinds}
spec:
  replicas: 0
  selector: {app: one}
  template: {metadata: {labels: {app: one}}, spec: {containers: [{name: one, image: none}]}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: one}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /nowhere}, storageClassName: other}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: one, namespace: kinds}
spec: {accessModes: [ReadWriteOnce], storageClassName: one, resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Event
metadata: {name: one, namespace: kinds}
involvedObject: {kind: Pod, name: one, namespace: kinds}
reason: Written
message: ends with its lease
type: Normal
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: one, namespace: kinds}
spec:
  replicas: 0
  selector: {matchLabels: {app: deployed}}
  template: {metadata: {labels: {app: deployed}}, spec: {containers: [{name: one, image: none}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: one, namespace: kinds}
spec:
  replicas: 0
  serviceName: one
  selector: {matchLabels: {app: stateful}}
  template: {metadata: {labels: {app: stateful}}, spec: {containers: [{name: one, image: none}]}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: one, namespace: kinds}
spec:
  selector: {matchLabels: {app: daemon}}
  template:
    metadata: {labels: {app: daemon}}
    spec: {nodeSelector: {of: nobody}, containers: [{name: one, image: none}]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: one, namespace: kinds}
spec: {suspend: true, template: {spec: {restartPolicy: Never, containers: [{name: one, image: none}]}}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: one, namespace: kinds}
spec:
  suspend: true
  schedule: "0 0 1 1 *"
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: one, image: none}]}}}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: one, namespace: kinds}
spec: {maxReplicas: 2, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: one}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: one, namespace: kinds}
spec: {minAvailable: 1, selector: {matchLabels: {app: nobody}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: one, namespace: kinds}
spec: {defaultBackend: {service: {name: one, port: {number: 80}}}}
---
{apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: one}, spec: {controller: example.com/none}}
---
{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: one, namespace: kinds}, spec: {podSelector: {}}}
---
{apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: one}, handler: none}
---
{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: one, namespace: kinds}, spec: {holderIdentity: test}}
---
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: one}
spec: {signerName: example.com/none, usages: [client auth], request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlIYU1JR0FBZ0VBTUI0eERUQUxCZ05WQkFvTUJIUmxjM1F4RFRBTEJnTlZCQU1NQkhSbGMzUXdXVEFUQmdjcQpoa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVRLMXVIdUprNTlUdSt2ckhQdVhhRUlnVjE5SE01eXlRYU1abTFWClVhMTRqdUNnRjJUaXB0aFZkbXpaRDl0bWF6U1Z2REtyNytIQytBSU51U3VKZnBSaG9BQXdDZ1lJS29aSXpqMEUKQXdJRFNRQXdSZ0loQVB4Y0FjWi9TV2Q3cVY0QnkxM01USUV2dUhEK2xuSU9ZT1YrRTRzYThvWGtBaUVBeXdmVgpHNVdKa2N2bHBVSVg3VXZoRVpxWi9hTTZJWWhmb1NxY3BSZE53OTg9Ci0tLS0tRU5EIENFUlRJRklDQVRFIFJFUVVFU1QtLS0tLQo=}
---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: one}, provisioner: example.com/none}
---
{apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: {name: none.example.com}}
---
{apiVersion: storage.k8s.io/v1, kind: CSINode, metadata: {name: one}, spec: {drivers: []}}
---
{apiVersion: storage.k8s.io/v1, kind: CSIStorageCapacity, metadata: {name: one, namespace: kinds}, storageClassName: one}
---
{apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, metadata: {name: one}, driverName: none.example.com, parameters: {a: b}}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttachment
metadata: {name: one}
spec: {attacher: none.example.com, nodeName: one, source: {persistentVolumeName: one}}
---
{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: one.example.com}, spec: {}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: one, namespace: kinds}
spec: {devices: {requests: [{name: one, exactly: {deviceClassName: one.example.com}}]}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: one, namespace: kinds}
spec: {spec: {devices: {requests: [{name: one, exactly: {deviceClassName: one.example.com}}]}}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: one}
spec: {driver: none.example.com, allNodes: true, pool: {name: one, generation: 1, resourceSliceCount: 1}}
---
{apiVersion: apps/v1, kind: ControllerRevision, metadata: {name: one, namespace: kinds}, data: {a: b}, revision: 1}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: one}
webhooks: []
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: one}
webhooks: []
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: one}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [none.example.com], apiVersions: [v1], operations: [CREATE], resources: [none]}]}
  validations: [{expression: "true"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: one}
spec: {policyName: one, validationActions: [Audit]}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ships.example.com}
spec:
  group: example.com
  names: {kind: Ship, plural: ships, singular: ship}
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, x-kubernetes-preserve-unknown-fields: true}}}}
---
# Refused until its definition is established.
{apiVersion: example.com/v1, kind: Ship, metadata: {name: one, namespace: kinds}, spec: {keel: steel}}
