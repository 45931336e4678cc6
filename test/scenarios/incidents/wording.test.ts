/** Reads the judgement of every recorded fault, rule and cause, in both languages. `SHOW=1` prints them. */
import { expect, test } from 'vitest'
import { CAUSE_MESSAGES } from '#contract/cause-messages'
import { fitsTitle, type Judgement } from '#contract/judgement'
import { incidentFields } from '#contract/judgement-fields'
import { SHARED_RULES } from '#core/observe/rules'
import { judge } from '#console/alerting/incidents/judge'
import {
  diagnosed,
  headOf,
  member,
  recordOf,
  STOPPED,
  symptom,
} from '#console/alerting/incidents/judge/records.fixture'
import { ENGINES } from '#console/engines/driver-table'
import { formatInEnglish, formatMessages } from '#console/engines/messages'
import { replayedIncidents } from './replayed'

const RAW = /[{}]|undefined|NaN|\bid-|relation \d|\b[\da-f]{16}\b|\b(title|step|field|advice|issue|diagnosis)\.\w/
const CONDITION = /\b(if|unless|otherwise)\b/i

function problemsOf(name: string, judgement: Judgement): string[] {
  const { severity, title, nextStep } = judgement
  const step = nextStep ? formatInEnglish(nextStep.sentence) : ''
  const [en, chinese] = [formatInEnglish(title), formatMessages([title], 'zh-CN')]
  const all = [title, ...incidentFields(judgement, 0).map(({ value }) => value), nextStep?.sentence ?? title]
  const text = `${formatMessages(all, 'en')} ${formatMessages(all, 'zh-CN')}`
  if (process.env['SHOW']) process.stdout.write(`${[name, severity, en, chinese, step].join(' | ')}\n`)
  return [
    !fitsTitle({ en, 'zh-CN': chinese }) && `overlong: ${en} ${chinese}`,
    (title.key === 'title.unnamed' || en === chinese) && `no title: ${en}`,
    RAW.test(text) && `raw: ${text}`,
    CONDITION.test(step) && `a condition, so name a step in its rule: ${step}`,
  ].flatMap((each) => (each ? `${name}: ${each}` : []))
}

test('recorded faults', async () => {
  const replayed = await replayedIncidents()
  expect(new Set(replayed.map(({ name }) => name)).size).toBeGreaterThan(50)
  expect(replayed.flatMap(({ name, incident }) => problemsOf(name, incident.judgement))).toEqual([])
})

test('rules', () => {
  const advised = [
    ...SHARED_RULES.flatMap(({ code, messages = {} }) =>
      ['advice.check-load', ...Object.keys(messages)].flatMap((key) =>
        key.startsWith('advice.') ? [[code, key]] : [],
      ),
    ),
    ...[...new Set(ENGINES.flatMap(({ rules }) => rules))]
      .filter((rule) => (rule.kind === undefined ? rule.severity !== 'info' : rule.kind === 'advice'))
      .map(({ code, kind, explains }) => [kind ? (explains?.[0] ?? 'quorum-lost') : code, `advice.${code}`]),
  ]
  const problems = advised.flatMap(([code = '', advice = '']) =>
    ['pg2', 'orders-postgres-2.databases.svc.cluster.example.internal:5432'].flatMap((name) =>
      [{}, STOPPED].flatMap((writes) => {
        const facts = { members: [{ ...member('pg2', null), name }], symptoms: [symptom(code, { advice })], verbs: [] }
        return problemsOf(advice, judge(recordOf({ head: headOf(code, { advice }) }, { ...facts, ...writes })))
      }),
    ),
  )
  expect([...new Set(problems)]).toEqual([])
})

test('causes', () => {
  const keys = Object.keys(CAUSE_MESSAGES).filter((key) => !/\.(remedy|saved|unread)\./.test(key))
  const problems = keys.flatMap((key) => {
    const whole = judge(recordOf(diagnosed(key.slice('diagnosis.'.length))))
    return whole.nextStep ? problemsOf(key, whole) : `${key} has no step`
  })
  expect(problems).toEqual([])
})
