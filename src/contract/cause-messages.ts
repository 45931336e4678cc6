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
  'diagnosis.unread.host': t`Host of {names}:`,
  'diagnosis.unread.log': t`Log of {names}:`,
  'diagnosis.unread.kernel': t`Kernel log of {names}:`,
  'diagnosis.unread.journal': t`Journal of {names}:`,
  'diagnosis.unread.sessions': t`Sessions of {names}:`,
} as const
