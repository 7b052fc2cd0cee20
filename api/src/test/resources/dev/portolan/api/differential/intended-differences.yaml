# The differences that DifferentialIT accepts. They still count against the required agreement.
# `request` matches the label of a request, and `difference` one line of the comparison. Both must match in full.
# Each name is a row of docs/reference/api-differences.md.
differences:
  - name: Job selector
    request: Job (create /metadata/name (bad name|huge)|patch /spec(/template|/manualSelector)? (remove|other))
    difference: 'cause only in \w+: FieldValue(Required|Invalid) (spec\.selector.*|spec\.template|(spec\.template\.)?metadata\.labels.*)'
  - name: Node ports
    request: Service create /spec/ports/\*/nodePort (negative|huge)
    difference: 'code 201 in Kubernetes, 422 in Portolan|cause only in Portolan: FieldValueInvalid spec\.ports\[0\]\.nodePort'
  - name: Node ports
    request: Service (create /spec/ports duplicate|patch /spec/allocateLoadBalancerNodePorts other)
    difference: 'cause only in Kubernetes: FieldValueDuplicate spec\.ports\[1\]\.nodePort|field /spec/ports/0/nodePort: \d+ in Kubernetes, absent in Portolan'
  - name: Claim size
    request: PersistentVolumeClaim patch /spec/resources/requests/storage other
    difference: 'cause only in Portolan: FieldValueForbidden spec\.resources\.requests\.storage'
  - name: Generation
    request: (Deployment patch /metadata/annotations.*|PriorityClass patch /description .*)
    difference: 'field /metadata/generation: [12] in Kubernetes, [12] in Portolan'
  - name: Owners of empty and generated fields
    request: (Service patch|PersistentVolumeClaim patch /spec/dataSource|StatefulSet create /spec/serviceName|PriorityClass create /value) .*
    difference: 'field /metadata/managedFields/0/fieldsV1/(f:spec/)?f:(ipFamilies|ipFamilyPolicy|clusterIP|externalTrafficPolicy|dataSource|serviceName|value): .*'
  - name: Owners of empty and generated fields
    request: (Role|ClusterRole|LimitRange|ResourceClaim(Template)?) create /(rules|spec|spec/limits|spec(/spec)?(/devices(/requests)?)?) (remove|empty)
    difference: 'field /metadata/managedFields: absent in Kubernetes, .*"f:(rules|limits|requests)":\{\}.*'
  - name: Stricter checks
    request: (PodDisruptionBudget create /metadata/name huge|LimitRange create /metadata/name (remove|empty))
    difference: 'code 201 in Kubernetes, 422 in Portolan|cause only in Portolan: FieldValue(Invalid|Required) metadata\.name'
  - name: Stricter checks
    request: Service patch /spec(/ports duplicate| remove)
    difference: 'code (200|500) in Kubernetes, 422 in Portolan|cause only in Portolan: \w+ spec\.(ports.*|clusterIPs\[0\])'
  - name: Secondary causes
    request: Job (create /metadata/name (remove|empty)|patch /spec/completions remove)
    difference: 'cause only in \w+: \w+ (metadata\.name|spec\.completions|spec\.maxFailedIndexes)'
  - name: Secondary causes
    request: Ingress create /spec/rules/\*/http/paths/\*(/pathType)? empty
    difference: 'cause only in \w+: \w+ spec\.rules\[0\]\.http\.paths\[0\]\.(backend|pathType)'
  - name: Secondary causes
    request: (Service patch /spec/type other|PriorityClass patch /preemptionPolicy other|PersistentVolume patch /spec/nodeAffinity/.*/key remove)
    difference: 'cause only in Portolan: \w+ (spec\.externalTrafficPolicy|preemptionPolicy|nodeAffinity)'
  - name: Warnings
    request: ReplicationController patch .*
    difference: 'warning only in Portolan: .*(fractional byte value|hides previous definition|duplicate port definition).*'
  - name: Warnings
    request: StatefulSet create /spec/volumeClaimTemplates/\*/spec/resources/requests/storage other
    difference: 'warning only in \w+: .*fractional byte value.*'
  - name: Warnings
    request: Deployment (create|patch) .*/(preference/matchExpressions/\*/values/\* (bad name|huge)|projected/sources duplicate)
    difference: 'warning only in Kubernetes: .*( is invalid, |\(Projected\): overlapping paths).*'
  - name: Unknown fields
    request: KubeFedConfig (apply|apply again)
    difference: 'code 500 in Kubernetes, 400 in Portolan'
