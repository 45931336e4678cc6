/** Checks and redacts what a site sends. One of 0.7 quotes secrets that this release does not. */
import * as v from 'valibot'
import { withMembers, type AlertState } from '#contract/health'
import type { ReadinessFinding, Parameters, Readiness } from '#contract/readiness'
import { mapText, redactFields, redactSetting } from '#core/base'
import { OBSERVED_TEXTS } from '#core/observation'
import { fromSite } from './ids'
import { alertsSchema, incidentSchema, incidentsSchema, peaksSchema } from './schemas'

/** The mirror checks what it retains. These have the same shapes, or are shown beside this console's own results. */
const SCHEMAS: Readonly<Record<string, v.GenericSchema>> = {
  'activity.peaks': peaksSchema,
  'health.list': alertsSchema,
  'health.at': alertsSchema,
  'incidents.list': incidentsSchema,
  'incidents.get': incidentSchema,
}

const ALERTS = /^health\.(list|at|watch)$/
const OF_MESSAGES = ['parameters', 'localized']
/** By the name of a call or stream, the fields that the console's own stores redact. */
const QUOTES: readonly (readonly [RegExp, readonly string[]])[] = [
  [/^(health\.(list|at|watch)|history\.(events|tail)|clusters\.summaries)$/, OF_MESSAGES],
  [/^incidents\.(list|get|watch)$/, [...OF_MESSAGES, 'message']],
  [/^(clusters\.(view|follow)|groups\.view|history\.(moment|recording))$/, [...OF_MESSAGES, ...OBSERVED_TEXTS]],
  [/^audit\.list$/, ['failure']],
]

const redactParameters = (parameters: Parameters): Parameters => ({
  ...parameters,
  rows: parameters.rows.map((row) => ({
    ...row,
    values: row.values.map(
      (each) =>
        each && {
          ...each,
          value: redactSetting(row.name, each.value),
          ...(each.saved !== undefined && { saved: redactSetting(row.name, each.saved) }),
        },
    ),
  })),
})

/** A fix quotes the values in the engine's syntax, so it is dropped if one of them has a secret. */
function redactFinding<Found extends ReadinessFinding>(finding: Found): Found {
  const values = finding.values.map((each) => ({ ...each, value: each.value && redactSetting(each.name, each.value) }))
  const secrets = finding.values.flatMap(({ value }, at) => (value && value !== values[at]?.value ? value : []))
  if (secrets.length === 0) return finding
  const hide = (text: string): string => secrets.reduce((rest, secret) => rest.replaceAll(secret, '?'), text)
  const [title, consequence] = [mapText(finding.title, hide), mapText(finding.consequence, hide)]
  return { ...finding, values, title, consequence, fix: '', remedy: undefined, plan: undefined }
}

const redactReadiness = (readiness: Readiness): Readiness => ({
  ...readiness,
  findings: readiness.findings.map(redactFinding),
})

/** Returns a result or a stream's item with this console's ids. Throws if it is malformed. */
export function received(site: string, name: string, sent: unknown): unknown {
  const value = fromSite(site, sent)
  v.assert(SCHEMAS[name] ?? v.unknown(), value)
  if (name === 'readiness.parameters') return redactParameters(value as Parameters)
  if (name === 'readiness.get') return redactReadiness(value as Readiness)
  const quotes = QUOTES.find(([names]) => names.test(name))?.[1]
  const whole = ALERTS.test(name) ? (v.parse(alertsSchema, value) as unknown as AlertState[]).map(withMembers) : value
  return quotes ? redactFields(whole, quotes) : whole
}
