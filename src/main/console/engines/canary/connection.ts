/** One connection of a canary. */
import type { CanaryResult } from '#core/observation'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { WrongServerError } from '../connection/entry-probe'
import type { CanaryConnection, CanaryTarget, ConnectionConfig, Driver } from '../engine'
import { CANARY_LIMITS } from './writer'

/** The tunnel closes with the connection. */
export async function connect(
  openCanary: NonNullable<Driver['openCanary']>,
  target: CanaryTarget,
  access: ConnectionConfig,
): Promise<CanaryConnection> {
  try {
    const connection = await openCanary(target, { ...access, needsTrust: false })
    return {
      write: () => connection.write(),
      close: () => {
        connection.close()
        access.tunnel?.close()
      },
    }
  } catch (error) {
    access.tunnel?.close()
    throw error
  }
}

/** Closes the connection afterwards. Null if it has reached another server, to which nothing was written. */
export async function writeOnce(opening: Promise<CanaryConnection>): Promise<CanaryResult['outcome'] | null> {
  const written = opening
    .then((connection) => connection.write())
    .then(
      (refusal) => (refusal === null ? 'confirmed' : 'refused'),
      (error: unknown) => (error instanceof WrongServerError ? null : 'failed'),
    )
  const outcome = await withTimeoutOr<CanaryResult['outcome'] | null>(written, CANARY_LIMITS.blockedAfterMs, 'blocked')
  opening.then((connection) => connection.close()).catch(() => undefined)
  return outcome
}
