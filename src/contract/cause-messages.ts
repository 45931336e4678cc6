/** The texts of a diagnosis: those of the cause records, and what is said about the evidence. */
import { t } from '#core/base'
import { LINK_MESSAGES } from '#core/observe/causes'

export const CAUSE_MESSAGES = {
  ...LINK_MESSAGES,
  'diagnosis.unknown': t`Cause unknown.`,
  'diagnosis.saved.running': t`The {name} process is running.`,
  'diagnosis.saved.stopped': t`The {name} process is suspended.`,
  'diagnosis.saved.absent': t`No {name} process was found.`,
  'diagnosis.saved.unknown': t`Quorate cannot see the {name} process.`,
  'diagnosis.saved.memory': t`Memory usage is {percent} %.`,
  'diagnosis.saved.volume': t`{mount} is {percent} % full.`,
  'diagnosis.saved.sessions': t`Connections to {name}: {connections}, with {waiting} waiting.`,
  'diagnosis.seen.refused': t`{name} refused connections.`,
  'diagnosis.seen.silent': t`{name} did not respond to polls.`,
  'diagnosis.seen.host-silent': t`The host of {name} did not respond over SSH.`,
  'diagnosis.seen.absent': t`The host of {name} listed no server process.`,
  'diagnosis.seen.no-server': t`The container for {name} was running, and listed no server process.`,
  'diagnosis.seen.suspended': t`The host of {name} listed the server process as suspended.`,
  'diagnosis.seen.booted': t`The host of {name} booted.`,
  'diagnosis.seen.unit': t`systemd recorded the result {result} for {name}.`,
  'diagnosis.seen.volume': t`The host of {name} reported {mount} as full.`,
  'diagnosis.seen.no-shutdown': t`The log of {name} was read whole on its host, and shows no shutdown.`,
  'diagnosis.seen.retransmitted': t`The host of {name} retransmitted packets without a reply.`,
  'diagnosis.seen.queue': t`{name} listed sessions that waited for a lock.`,
  'diagnosis.seen.no-writes': t`Polls showed that {store} accepted no writes.`,
  'diagnosis.unread.host': t`Host of {names}:`,
  'diagnosis.unread.log': t`Log of {names}:`,
  'diagnosis.unread.kernel': t`Kernel log of {names}:`,
  'diagnosis.unread.journal': t`Journal of {names}:`,
  'diagnosis.unread.sessions': t`Sessions of {names}:`,
} as const
