import { allInLanguage, inLanguage, t, type Language } from '#core/base'

const WORDS = {
  title: t`Availability report`,
  cluster: t`Cluster`,
  period: t`Whole period`,
  availability: t`Write availability`,
  up: t`Up`,
  partial: t`Partly down`,
  down: t`Down`,
  excluded: t`Stopped or read-only`,
  unobserved: t`Unobserved`,
  incidents: t`Incidents`,
  clientErrors: t`Client errors (not counted as downtime)`,
  lostWrites: t`Lost writes`,
  lossUnknown: t`Unknown`,
  operations: t`Operations`,
  findings: t`Open findings`,
  method: t`Time during which a cluster was unobserved, stopped on purpose or read-only by design counts as neither up nor down.`,
  none: t`None.`,
  noneKnown: t`None known.`,
  unread: t`Could not be read:`,
  unchecked: t`not checked`,
  truncated: t`Only the newest are included.`,
  open: t`open`,
  paused: t`Write pause:`,
  info: t`info`,
  warning: t`warning`,
  critical: t`critical`,
  running: t`running`,
  'rolling-back': t`rolling back`,
  interrupted: t`interrupted`,
  done: t`done`,
  'rolled-back': t`rolled back`,
  failed: t`failed`,
  halted: t`halted`,
  unknown: t.context('operation')`unknown`,
  abandoned: t`abandoned`,
}

export const periodWords = (language: Language): Readonly<Record<keyof typeof WORDS, string>> =>
  allInLanguage(WORDS, language)

export const periodWord = (key: keyof typeof WORDS, language: Language): string => inLanguage(WORDS[key], language)
