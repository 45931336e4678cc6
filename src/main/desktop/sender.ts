/** Checks that a message to the main process comes from the app's own page. */
import { isAppUrl } from './origin'

export interface SenderFrame {
  readonly url: string
  readonly parent: unknown
  /** The frame was removed while its message was in transit. */
  readonly detached?: boolean
}

/**
 * Returns the reason to reject the sender, or null. Frames without a URL, subframes and foreign origins are rejected.
 */
export function senderRejectionReason(frame: SenderFrame | null | undefined): string | null {
  if (frame === null || frame === undefined) return 'the frame is gone'
  if (frame.detached === true) return 'the frame is detached'
  if (frame.parent !== null) return 'not a main frame'
  if (frame.url === '') return 'no URL'
  return isAppUrl(frame.url) ? null : 'foreign origin'
}
