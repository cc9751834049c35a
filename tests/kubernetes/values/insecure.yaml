security: {enabled: false}
hostSpread: preferred
networkPolicy: {enabled: false}
