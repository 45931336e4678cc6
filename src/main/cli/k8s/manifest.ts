/** The Kubernetes objects that the drain guard needs. */
import { createHash } from 'node:crypto'

const NAME = 'quorate'
const RBAC = 'rbac.authorization.k8s.io'
/** The guard responds within 8 s. */
const TIMEOUT_SECONDS = 12

export interface Account {
  readonly namespace: string
  readonly name: string
}

export interface Service extends Account {
  readonly port: number
}

export interface Webhook {
  readonly context: string
  readonly namespaces: readonly string[]
  readonly target: { readonly url: string } | { readonly service: Service & { readonly path: string } }
  /** PEM text. Null: the API server's own roots. */
  readonly authority: string | null
  readonly failurePolicy: 'Ignore' | 'Fail'
}

const rule = (resource: string, ...verbs: string[]): object => ({ apiGroups: [''], resources: [resource], verbs })

function roleWithBinding(account: Account, namespace: string | null, rules: readonly object[]): object[] {
  const kind = namespace === null ? 'ClusterRole' : 'Role'
  const head = { apiVersion: `${RBAC}/v1`, kind, metadata: { name: NAME, ...(namespace !== null && { namespace }) } }
  return [
    { ...head, rules },
    {
      ...head,
      kind: `${kind}Binding`,
      roleRef: { apiGroup: RBAC, kind, name: NAME },
      subjects: [{ kind: 'ServiceAccount', ...account }],
    },
  ]
}

/** What observing through port-forward takes. The guard itself calls no API. */
export const rbacObjects = (account: Account, namespaces: readonly string[]): object[] => [
  { apiVersion: 'v1', kind: 'ServiceAccount', metadata: account },
  ...roleWithBinding(account, null, [rule('nodes', 'list', 'watch')]),
  ...namespaces.flatMap((namespace) =>
    roleWithBinding(account, namespace, [
      rule('pods', 'list', 'watch'),
      rule('services', 'list', 'watch'),
      rule('pods/log', 'get'),
      rule('pods/portforward', 'get', 'create'),
    ]),
  ),
]

/** It has no `objectSelector`: an Eviction lacks its pod's labels, so none would match. */
export const webhookObject = ({ context, namespaces, target, authority, failurePolicy }: Webhook): object => ({
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingWebhookConfiguration',
  // Two contexts may name one Kubernetes cluster.
  metadata: { name: `${NAME}-drain-guard-${createHash('sha256').update(context).digest('hex').slice(0, 8)}` },
  webhooks: [
    {
      name: `drain-guard.${NAME}.internal`,
      admissionReviewVersions: ['v1'],
      clientConfig: { ...target, ...(authority !== null && { caBundle: Buffer.from(authority).toString('base64') }) },
      rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods/eviction'] }],
      namespaceSelector: {
        matchExpressions: [{ key: 'kubernetes.io/metadata.name', operator: 'In', values: namespaces }],
      },
      failurePolicy,
      sideEffects: 'NoneOnDryRun',
      timeoutSeconds: TIMEOUT_SECONDS,
    },
  ],
})
