minReadySeconds: 2
settings: {balance: {delay: 1s}}
