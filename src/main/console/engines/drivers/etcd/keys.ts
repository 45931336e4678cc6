/** Reads and writes single keys, each on a dedicated connection. */
import type { ConnectionConfig, CanaryConnection, Driver } from '../../engine'
import { CANARY_KEY } from './constants'
import { EtcdEndpoint, isAuthDisabled, isStaleToken } from './endpoint'
import { AUTHENTICATE_TIMEOUT_MS } from './limits'

/**
 * A plain timeout means that the write was not committed in time. A timeout "due to previous leader failure" only
 * indicates a leader change.
 */
const WRITE_REJECTION =
  /database space exceeded|corrupt cluster|too many requests|request timed out(?!.*previous leader)/

/** Returns a token, or null if none is needed. Throws if the login fails. */
async function logIn(channel: EtcdEndpoint, auth: ConnectionConfig['auth']): Promise<string | null> {
  if (auth === null) return null
  const response = await channel.authenticate(auth.user, auth.password, Date.now() + AUTHENTICATE_TIMEOUT_MS)
  if (response.ok) return response.value
  if (isAuthDisabled(response.error)) return null
  throw new Error(response.error.details)
}

/** One serializable read. Null if the key is missing or cannot be read. Never throws. */
export async function readKey(endpoint: string, access: ConnectionConfig, key: string): Promise<string | null> {
  let channel: EtcdEndpoint | undefined
  try {
    channel = new EtcdEndpoint(endpoint, access)
    const token = await logIn(channel, access.auth)
    const response = await channel.get(key, token, Date.now() + AUTHENTICATE_TIMEOUT_MS)
    return response.ok ? response.value : null
  } catch {
    return null
  } finally {
    channel?.close()
  }
}

export const openCanary: NonNullable<Driver['openCanary']> = async (
  { endpoint },
  access,
): Promise<CanaryConnection> => {
  const channel = new EtcdEndpoint(endpoint, { ...access, mayChange: true })
  let token = await logIn(channel, access.auth).catch((error: unknown) => {
    channel.close()
    throw error
  })
  const put = () => channel.put(CANARY_KEY, new Date().toISOString(), token)
  return {
    async write() {
      let response = await put()
      if (!response.ok && isStaleToken(response.error)) {
        token = await logIn(channel, access.auth)
        response = await put()
      }
      if (response.ok) return null
      if (WRITE_REJECTION.test(response.error.details)) return response.error.details
      throw new Error(response.error.details)
    },
    close: () => {
      channel.close()
    },
  }
}
