# Generated from deploy/helm/gq by tools/generate-manifests.sh.
# Rejects a replica count that would stop a broker that is not drained. It is evaluated once for each broker's pod.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: gq
spec:
  paramKind: {apiVersion: v1, kind: Pod}
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets, statefulsets/scale]
        resourceNames: [gq]
  matchConditions:
    # Scaling to zero stops the cluster on purpose.
    - name: fewer-replicas
      expression: object.spec.?replicas.orValue(0) > 0 && object.spec.replicas < oldObject.spec.?replicas.orValue(0)
  variables:
    - name: node
      expression: int(params.metadata.labels['apps.kubernetes.io/pod-index'])
    - name: state
      expression: params.metadata.labels[?'gq/state'].orValue('unknown')
    - name: ready
      expression: params.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
  validations:
    # A pod that is ready has joined the cluster, even if the guard has not noticed yet.
    - expression: >-
        variables.node <= object.spec.replicas || variables.node > oldObject.spec.replicas ||
        variables.state == 'drained' || (variables.state == 'absent' && !variables.ready) ||
        params.metadata.?annotations[?'gq/force-removal'].orValue('') == 'true'
      messageExpression: >-
        params.metadata.name + ' is not drained (state: ' + variables.state + '). Keep replicas at ' +
        string(oldObject.spec.replicas) + ', or run gq-admin drain ' + string(variables.node) +
        ' and try again. See docs/operate/kubernetes.md#scale.'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: gq
spec:
  policyName: gq
  validationActions: [Deny]
  paramRef:
    parameterNotFoundAction: Allow
    selector:
      matchLabels: {app.kubernetes.io/name: gq}
      matchExpressions: [{key: apps.kubernetes.io/pod-index, operator: Exists}]
