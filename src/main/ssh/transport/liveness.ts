import { SSH_LIMITS } from '../limits'
import { awaitWithin } from '../timeout'

/** Returns true if a ping gets no reply for a few seconds. */
export const isUnresponsive = async (ping: Promise<boolean>): Promise<boolean> =>
  (await awaitWithin(ping, SSH_LIMITS.checkTimeoutMs)) === undefined
