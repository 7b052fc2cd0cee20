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
  - name: Node ports
    request: Service patch /spec/ports duplicate
    difference: 'code 500 in Kubernetes, 422 in Portolan|cause only in Portolan: \w+ spec\.ports.*'
  - name: Claim size
    request: PersistentVolumeClaim patch /spec/resources/requests/storage other
    difference: 'cause only in Portolan: FieldValueForbidden spec\.resources\.requests\.storage'
  - name: Claim size
    request: PersistentVolumeClaim patch /spec/volumeAttributesClassName (remove|other)
    difference: 'code 422 in Kubernetes, 200 in Portolan|cause only in Kubernetes: FieldValueForbidden spec'
  - name: Field owners
    request: ServiceAccount (create|patch) /secrets/\*(/name)? (empty|remove)|Event patch /eventTime remove
    difference: 'field /metadata/managedFields(: absent in Kubernetes, .*|/0/fieldsV1/f:eventTime: .*)'
  - name: Unknown fields
    request: KubeFedConfig (apply|apply again)
    difference: 'code 500 in Kubernetes, 400 in Portolan'
