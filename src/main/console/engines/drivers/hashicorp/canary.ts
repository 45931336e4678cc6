/** The canary's write: one PUT of one key. */
import { MemberConnection } from '../../connection/member-connection'
import type { Driver } from '../../engine'
import { Api, isTokenRejected } from './api'
import type { Product } from './describe'

/** The longest delay of a timer. */
const NO_TIMEOUT_MS = 2 ** 31 - 1
const LEADER_CHANGE = /not the leader|leadership (lost|transfer)|No cluster leader|node not active|is sealed/i

/** `statusPath` responds without a commit. */
export const canaryAt =
  (product: Product, path: string, statusPath: string): NonNullable<Driver['openCanary']> =>
  async ({ endpoint }, access) => {
    const connection = new MemberConnection(endpoint, { ...access, mayChange: true })
    const api = new Api(product, connection)
    // Connects now, so that a connection that hangs is not taken for a blocked write.
    await api.get(statusPath).catch((error: unknown) => {
      connection.close()
      throw error
    })
    return {
      async write() {
        const response = await api.send('PUT', path, { written_at: new Date().toISOString() }, NO_TIMEOUT_MS)
        const { status, text } = response
        if (status < 300) return null
        if (status >= 500 && !LEADER_CHANGE.test(text) && !isTokenRejected(response)) return api.describe(response)
        throw new Error(api.describe(response))
      },
      close: () => {
        connection.close()
      },
    }
  }
