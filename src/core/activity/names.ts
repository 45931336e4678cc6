/** Bounds the names and statements that clients have chosen, and redacts the names, before they are kept. */
import { redactName } from '../base'
import type { ClientName, Work } from '../observation'

const CHARACTERS_MAX = { name: 64, statement: 300 } as const
/** Process IDs, serial numbers and the hashes in the names of pods, which would make each session a client. */
const NUMBERING = /\b(?=[a-f]*\d)[\da-f]{8,}(?:-[\da-z]{4,})*\b|\d{3,}/gi

export const boundedText = (text: string, charactersMax: number = CHARACTERS_MAX.name): string =>
  text.slice(0, charactersMax).replaceAll(/[\s\p{C}]+/gu, ' ')

export const boundedName = ({ application, user }: ClientName): ClientName => ({
  application: boundedText(redactName(application)).replaceAll(NUMBERING, '#'),
  user: boundedText(redactName(user)),
})

export const clientKey = ({ application, user }: ClientName): string => `${application}\n${user}`

const statementOf = ({ statement }: Work): Pick<Work, 'statement'> =>
  statement ? { statement: boundedText(statement, CHARACTERS_MAX.statement) } : {}

export const boundedWork = (work: Work): Work => ({
  ...statementOf(work),
  ...(work.table && { table: boundedText(work.table) }),
  ...(work.plan && { plan: boundedText(work.plan) }),
  ...(work.blocker && { blocker: { ...boundedName(work.blocker), ...statementOf(work.blocker) } }),
})
