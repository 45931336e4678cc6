/** Connections to a member outside of polling: for operations, and for reads that are too costly for every poll. */
import { t, TextError } from '#core/base'
import type { Logins } from '../operations/ports'
import type { Attachment } from './attach/attachment'
import { DriverError, untrustedHostError } from './connection/errors'
import type { ControlConfig, EngineOperations } from './engine'

export interface MemberAccess {
  readonly endpoint: string
  readonly access: ControlConfig
}

/** `Control` is that of the member's driver. */
export type Inspection<Control, Value> = (control: Control, member: MemberAccess) => Promise<Value>

/** Closing the control closes its tunnel too. */
export function openControl(
  { observed, target }: Attachment,
  operations: EngineOperations | undefined,
  memberId: string,
  { operator, replication }: Logins,
  mayChange: boolean,
): MemberAccess & { readonly control: { close(): void } } {
  const endpoint = observed.expected.find(({ id }) => id === memberId)?.endpoint
  if (operations === undefined || !endpoint) throw new TextError(t`The member has no address to send commands to.`)
  const monitoringAuth = target?.auth ?? null
  const config = observed.connectionConfigFor(endpoint, operator ?? monitoringAuth)
  if (config === null) throw new DriverError(untrustedHostError(endpoint))
  const access = { ...config, dbAuth: target?.dbAuth, monitoringAuth, replication, mayChange, readsInBulk: true }
  const control = operations.openControl(endpoint, access)
  const close = control.close.bind(control)
  control.close = () => {
    close()
    access.tunnel?.close()
  }
  return { control, endpoint, access }
}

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
