/** What the audit log records of a request's input. */
import type { AuditRecord } from '../../../contract/audit'

/**
 * The recorded paths, each with all below it. A new field is omitted until it is listed here. Never list one that may
 * hold a secret, a stored value, a URL or a shell command.
 */
const RECORDED = [
  // Clusters, members and operations.
  'name nodeId to group rack zone region critical approval on host endpoint via deleteHistory mode id verb waive reason',
  'input.member input.to input.group input.all input.slot input.file input.maxPauseMs input.acceptLoss',
  'input.set input.change',
  // The manager, logins and host commands.
  'manager auth.user operator.user replication.user service.host service.runAs',
  'target.engine target.endpoints target.via target.auth.user target.dbAuth.user',
  // Managed clusters.
  'protocol nodes witnesses shards hosts action behaviour change kind options fault faultId settings everyMs',
  // Services and their publication.
  'address tags check.kind dns checks consul.node',
  // Routes and the mesh.
  'listen split maxLag fallback copyKey serveAs callAs from audit',
  // Tokens.
  'role clusters expiresAtMs',
  // Alerts and settings.
  'alertId code enabled limit notify pendingForMs resolveAfterMs members rule untilMs set silenceId receiverId severity target.kind noticeId',
  'pollIntervalMs retentionDays resumeSandboxes requirePostQuantum notifications theme language metrics',
].flatMap((paths) => paths.split(' '))

/** Recorded as names, with nothing below them: the `service` of a member holds its shell commands. */
const RECORDED_NAMES = ['service']

const DETAILS_MAX = 32
const CHARACTERS_MAX = 1_000

type Detail = [path: string, value: AuditRecord['details'][string]]

export const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null

export function textAt(value: unknown, path: string): string | undefined {
  const found = path.split('.').reduce((parent, key) => (isObject(parent) ? parent[key] : undefined), value)
  return typeof found === 'string' ? found : undefined
}

function collect(path: string, value: unknown): Detail[] {
  const isName = typeof value === 'string' && RECORDED_NAMES.includes(path)
  const isRecorded = isName || RECORDED.some((each) => `${path}.`.startsWith(`${each}.`))
  if (!isRecorded && !RECORDED.some((each) => each.startsWith(`${path}.`))) return []
  // A token without a list of clusters has access to all of them.
  if (value === null) return [[path, path === 'clusters' ? 'all' : 'none']]
  if (isObject(value) && !(Array.isArray(value) && !value.some(isObject)))
    return Object.entries(value).flatMap(([key, each]) => collect(`${path}.${key}`, each))
  if (!isRecorded) return []
  if (typeof value === 'number' || typeof value === 'boolean') return [[path, value]]
  const text = Array.isArray(value) ? value.join(',') : value
  return typeof text === 'string' && text !== '' ? [[path, text.slice(0, CHARACTERS_MAX)]] : []
}

export const detailsOf = (input: unknown): AuditRecord['details'] =>
  Object.fromEntries(
    Object.entries(isObject(input) ? input : {})
      .flatMap(([key, value]) => collect(key, value))
      .slice(0, DETAILS_MAX),
  )
