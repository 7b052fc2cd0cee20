apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: scrapers.operators.example.com, labels: {test: operator-charts}}
spec:
  group: operators.example.com
  scope: Namespaced
  names: {kind: Scraper, plural: scrapers}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: alarms.operators.example.com, labels: {test: operator-charts}}
spec:
  group: operators.example.com
  scope: Namespaced
  names: {kind: Alarm, plural: alarms}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
