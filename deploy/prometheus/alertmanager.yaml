# Sends the alerts that name a member to Portolan. See docs/guides/alert-policies.md.
route:
  receiver: people
  routes:
    - receiver: portolan
      matchers: ['member!=""']
      group_by: [alertname, member, severity]
      group_wait: 1s
      group_interval: 5s
      repeat_interval: 1m # well below each policy's expireAfter
      continue: true
    - receiver: people # your own routes go here
receivers:
  - name: people
  - name: portolan
    webhook_configs:
      - url: https://portolan.example.org:8443/portolan/v1/alerts
        send_resolved: true
        max_alerts: 100 # keeps a storm below the size limit of a request
        http_config:
          authorization: {credentials_file: portolan-token}
          tls_config: {ca_file: portolan-ca.crt}
