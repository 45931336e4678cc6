/** The records of all causes, and what derives from them. */
import type { Translations } from '../../base'
import type { Step } from '../steps'
import type { Cause } from './cause'
import { CONSEQUENCES as CONSEQUENCE_RECORDS } from './consequences'
import { FAILURES } from './failures'
import { FAULTS } from './faults'
import { MISMATCHES, STILL_RUNNING } from './formation'
import { INFERENCES } from './inferences'
import { OUTCOMES as OUTCOME_RECORDS } from './outcomes'
import { REFUSED_STARTS } from './starts'

export type { Cause, SymptomClass } from './cause'
export { FAULTS }

const LOGGED = [...FAULTS, ...FAILURES, ...REFUSED_STARTS, ...CONSEQUENCE_RECORDS]
const RECORDS = [...LOGGED, ...INFERENCES, ...MISMATCHES, STILL_RUNNING]

export const CAUSES: readonly Cause[] = RECORDS

export type Fault = (typeof FAULTS)[number]['kind']
/** The kinds that a log line can prove. */
export type LoggedKind = (typeof LOGGED)[number]['kind']

type VariantOf<Each> = Each extends { kind: infer Kind extends string; variants: infer Variants }
  ? `${Kind}.${keyof Variants & string}`
  : never
/** A kind, or a kind with one of its variants after a dot. */
export type CauseWording = (typeof RECORDS)[number]['kind'] | VariantOf<(typeof RECORDS)[number]>

const kindsWhere = (holds: (cause: Cause) => boolean): readonly LoggedKind[] =>
  LOGGED.filter(holds).map(({ kind }) => kind)

export const ENDINGS = kindsWhere(({ ending }) => ending !== undefined)
export const IMPOSED_ENDINGS = kindsWhere(({ ending }) => ending === 'imposed')
export const START_FAILURES = kindsWhere(({ prevents }) => prevents === 'start')
export const FATAL_FAULTS = kindsWhere(({ prevents }) => prevents === 'running')
export const OUTCOMES: readonly LoggedKind[] = OUTCOME_RECORDS.map(({ kind }) => kind)
export const CONSEQUENCES = CONSEQUENCE_RECORDS.map(({ kind }) => kind)

/** True for what keeps a running member from joining. */
export const isMismatch = (kind: string): boolean => MISMATCHES.some((each) => each.kind === kind)

const BY_KIND = new Map(CAUSES.map((cause) => [cause.kind, cause]))

/** Undefined for a kind that a later release has stored. */
export const causeByKind = (kind: string): Cause | undefined => BY_KIND.get(kind)

const WORDINGS_BY_KEY = new Map<string, Pick<Cause, 'text' | 'step'>>(
  CAUSES.flatMap((cause) => [
    [`diagnosis.${cause.kind}`, cause] as const,
    ...Object.entries(cause.variants ?? {}).map(([name, each]) => [`diagnosis.${cause.kind}.${name}`, each] as const),
  ]),
)

interface Link {
  readonly kind: string
  readonly sentence: { readonly key: string }
  /** The step in the engine's own terms. */
  readonly advice?: Translations
}

const advised = (step: Step | undefined, text: Translations | undefined): Step | undefined =>
  step && text ? { ...step, text } : step

/** Returns the step that removes a link's cause. The advice for a repair is withheld, since nothing has vetted it. */
export function stepOfCause({ kind, sentence, advice }: Link): Step | undefined {
  const { step, repair } = causeByKind(kind) ?? {}
  return advised(WORDINGS_BY_KEY.get(sentence.key)?.step ?? step, repair ? undefined : advice)
}

/** Returns the step for a link that was found in log files, where no console can plan a repair. */
export const stepInFiles = (link: Link): Step | undefined =>
  advised(causeByKind(link.kind)?.repair, link.advice) ?? stepOfCause(link)

export const backgroundKeyOf = (kind: string): string => `diagnosis.remedy.${kind}`

export const LINK_MESSAGES: Readonly<Record<string, Translations>> = Object.fromEntries([
  ...[...WORDINGS_BY_KEY].map(([key, { text }]) => [key, text] as const),
  ...CAUSES.flatMap(({ kind, background }) => (background ? [[backgroundKeyOf(kind), background] as const] : [])),
])
