/** Connections to a member outside of polling: for operations, and for reads that are too costly for every poll. */
import { t, TextError } from '#core/base'
import type { Logins } from '../operations/ports'
import type { Attachment } from './attach/attachment'
import type { PresentedCertificate } from './connection/certificate'
import { DriverError, untrustedHostError } from './connection/errors'
import type { ControlConfig, EngineOperations } from './engine'

export interface MemberAccess {
  readonly endpoint: string
  readonly access: ControlConfig
  /** What the first TLS handshake of this connection has shown, if there was one. */
  readonly certificate: () => PresentedCertificate | undefined
}

/** `Control` is that of the member's driver. */
export type Inspection<Control, Value> = (control: Control, member: MemberAccess) => Promise<Value>

type OpenControl = MemberAccess & { readonly control: { close(): void } }

/** Closing the control closes its tunnel too. `isVouchedFor`: the user has named the endpoint. */
function openAt(
  { observed, target }: Attachment,
  operations: EngineOperations | undefined,
  { endpoint, isVouchedFor }: { readonly endpoint: string | undefined; readonly isVouchedFor: boolean },
  { operator, replication }: Logins,
  mayChange: boolean,
): OpenControl {
  if (operations === undefined || !endpoint) throw new TextError(t`The member has no address to send commands to.`)
  const monitoringAuth = target?.auth ?? null
  const auth = operator ?? monitoringAuth
  const config = observed.connectionConfigFor(endpoint, isVouchedFor ? null : auth)
  if (config === null) throw new DriverError(untrustedHostError(endpoint))
  const logins = { auth, dbAuth: target?.dbAuth, monitoringAuth, replication }
  const needsTrust = mayChange || operator !== null || replication !== null
  let presented: PresentedCertificate | undefined
  const onCertificate = (certificate: PresentedCertificate): void => void (presented ??= certificate)
  const access = { ...config, ...logins, mayChange, needsTrust, readsInBulk: true, onCertificate }
  const control = operations.openControl(endpoint, access)
  const close = control.close.bind(control)
  control.close = () => {
    close()
    access.tunnel?.close()
  }
  return { control, endpoint, access, certificate: () => presented }
}

export function openControl(
  attachment: Attachment,
  operations: EngineOperations | undefined,
  memberId: string,
  logins: Logins,
  mayChange: boolean,
): OpenControl {
  const endpoint = attachment.observed.expected.find(({ id }) => id === memberId)?.endpoint
  return openAt(attachment, operations, { endpoint, isVouchedFor: false }, logins, mayChange)
}

export const openNewcomer = (
  attachment: Attachment,
  operations: EngineOperations | undefined,
  endpoint: string,
  logins: Logins,
  mayChange: boolean,
): OpenControl['control'] => openAt(attachment, operations, { endpoint, isVouchedFor: true }, logins, mayChange).control

/** Reads over a read-only connection of its own, with the monitoring login. An abort closes it, and throws at once. */
export async function inspect<Control, Value>(
  attachment: Attachment,
  memberId: string,
  signal: AbortSignal,
  read: Inspection<Control, Value>,
): Promise<Value> {
  const operations = (await attachment.engine.loadOperations?.())?.OPERATIONS
  signal.throwIfAborted()
  const { control, ...member } = openControl(
    attachment,
    operations,
    memberId,
    { operator: null, replication: null },
    false,
  )
  const done = new AbortController()
  return new Promise<Value>((resolve, reject) => {
    signal.addEventListener('abort', () => reject(new TextError(t`The member did not respond in time.`)), {
      signal: done.signal,
    })
    read(control as Control, member).then(resolve, reject)
  }).finally(() => {
    done.abort()
    control.close()
  })
}
