/** Reads and writes single keys, each on a connection of its own. */
import type { Access, CanaryConnection, Driver } from '../engine'
import { CANARY_KEY } from './description'
import { EtcdEndpoint } from './endpoint'
import { isAuthDisabled, isStaleToken } from './failure'
import { AUTHENTICATE_TIMEOUT_MS } from './limits'

/**
 * A plain timeout is a commit that did not come. One "due to previous leader failure" only shows a change of leader.
 */
const REFUSAL = /database space exceeded|corrupt cluster|too many requests|request timed out(?!.*previous leader)/

/** Returns a token, or null if none is needed. Throws if the login fails. */
async function logIn(channel: EtcdEndpoint, auth: Access['auth']): Promise<string | null> {
  if (auth === null) return null
  const answer = await channel.authenticate(auth.user, auth.password, Date.now() + AUTHENTICATE_TIMEOUT_MS)
  if (answer.ok) return answer.value
  if (isAuthDisabled(answer.error)) return null
  throw new Error(answer.error.details)
}

/** One serializable read. Null if the key is missing or cannot be read. Never throws. */
export async function readKey(endpoint: string, access: Access, key: string): Promise<string | null> {
  let channel: EtcdEndpoint | undefined
  try {
    channel = new EtcdEndpoint(endpoint, access)
    const token = await logIn(channel, access.auth)
    const answer = await channel.get(key, token, Date.now() + AUTHENTICATE_TIMEOUT_MS)
    return answer.ok ? answer.value : null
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
  const channel = new EtcdEndpoint(endpoint, access)
  let token = await logIn(channel, access.auth).catch((error: unknown) => {
    channel.close()
    throw error
  })
  const put = () => channel.put(CANARY_KEY, new Date().toISOString(), token)
  return {
    async write() {
      let answer = await put()
      if (!answer.ok && isStaleToken(answer.error)) {
        token = await logIn(channel, access.auth)
        answer = await put()
      }
      if (answer.ok) return null
      if (REFUSAL.test(answer.error.details)) return answer.error.details
      throw new Error(answer.error.details)
    },
    close: () => {
      channel.close()
    },
  }
}
