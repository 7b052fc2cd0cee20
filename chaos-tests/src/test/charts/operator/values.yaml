# ingress, certificates or monitoring
shape: ingress
definitions: {enabled: false}
