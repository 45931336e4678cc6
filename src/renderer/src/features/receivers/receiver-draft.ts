/** The fields of the form for a new receiver, and the request that they make. */
import type { ReportLanguage } from '#contract/incidents'
import {
  isMailAddress,
  KIND_TRAITS,
  PAGERDUTY_URL,
  parseHeader,
  RECEIVER_LIMITS,
  type NewReceiver,
  type ReceiverKind,
  type Service,
  type ServiceKind,
  type Severity,
} from '#contract/receivers'

export const emptyDraft = () => ({
  name: '',
  /** Empty for all clusters. */
  clusterId: '',
  withSandbox: false,
  severity: 'info' as Severity,
  url: '',
  user: '',
  secret: '',
  headers: '',
  ca: '',
  from: '',
  to: '',
  everySeconds: RECEIVER_LIMITS.heartbeatMs.default / 1000,
  program: '',
  argumentLines: '',
})
type Draft = ReturnType<typeof emptyDraft>

export const hasUser = (kind: ReceiverKind): boolean => ['login', 'password'].includes(KIND_TRAITS[kind].secret ?? '')
export const hasLanguage = (kind: ReceiverKind): boolean =>
  kind === 'alertmanager' || KIND_TRAITS[kind].gets === 'incidents'

export const commandOf = ({ program, argumentLines }: Draft): string[] => [
  program.trim(),
  ...argumentLines.split('\n').filter((word) => word !== ''),
]

/** Null if a line is no header. */
export function headersOf({ headers }: Draft): (readonly [string, string])[] | null {
  const parsed = headers.split('\n').flatMap((line) => (line.trim() === '' ? [] : [parseHeader(line)]))
  return parsed.every((each) => each !== null) ? parsed : null
}

const recipientsOf = ({ to }: Draft): string[] => to.split(/[,;，]/).flatMap((each) => each.trim() || [])

/** The fields of an e-mail receiver that the console would refuse. */
export function badMailFields(draft: Draft): ('from' | 'to')[] {
  const to = recipientsOf(draft)
  const isValid = {
    from: isMailAddress(draft.from.trim()),
    to: to.length > 0 && to.length <= RECEIVER_LIMITS.recipientsMax && to.every(isMailAddress),
  }
  return (['from', 'to'] as const).filter((field) => !isValid[field])
}

function serviceOf(kind: ServiceKind, draft: Draft): Service {
  const [user, ca, headers] = [draft.user.trim(), draft.ca.trim(), headersOf(draft) ?? []]
  // A password may begin or end with a space; a pasted key or token must not.
  const secret = user === '' ? draft.secret.trim() : draft.secret
  return {
    kind,
    url: draft.url.trim() || (kind === 'pagerduty' ? PAGERDUTY_URL : ''),
    ...(user !== '' && { user }),
    ...(secret !== '' && { secret }),
    ...(headers.length > 0 && { headers: Object.fromEntries(headers) }),
    ...(ca !== '' && { ca }),
    ...(kind === 'email' && { from: draft.from.trim(), to: recipientsOf(draft) }),
    ...(kind === 'heartbeat' && { everyMs: draft.everySeconds * 1000 }),
  }
}

export function toNewReceiver(kind: ReceiverKind, language: ReportLanguage, draft: Draft): NewReceiver {
  const isRouted = KIND_TRAITS[kind].gets !== 'beats'
  return {
    clusterId: isRouted && draft.clusterId !== '' ? draft.clusterId : null,
    ...(isRouted && draft.clusterId === '' && !draft.withSandbox && { skipSandbox: true }),
    ...(isRouted && draft.severity !== 'info' && { severity: draft.severity }),
    ...(draft.name.trim() !== '' && { name: draft.name.trim() }),
    ...(hasLanguage(kind) && { language }),
    target: kind === 'command' ? { kind, command: commandOf(draft) } : serviceOf(kind, draft),
  }
}
