import { SSH_LIMITS } from '../limits'
import { within } from '../within'

/** Returns true if a ping gets no reply for a few seconds. */
export const isSilent = async (ping: Promise<boolean>): Promise<boolean> =>
  (await within(ping, SSH_LIMITS.checkTimeoutMs)) === undefined
