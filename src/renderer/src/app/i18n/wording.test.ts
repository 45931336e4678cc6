import { expect, it } from 'vitest'
import { consoleContract } from '#contract/console'
import { CONSOLE_MESSAGES } from '#contract/console-messages'
import { forWindow, inLanguage } from '#core/base'
import { MESSAGES } from '#core/observe'
import { ADVICE_TARGETS } from '#core/observe/advice-targets'
import { withErrnoWords } from '../../ui/errno'
import { stepOfAlert } from '../../composables/operations/advice'
import { AUDIT_LOG_ACTION_LABELS } from '../../features/operations/labels'
import features from '../../features/zh-CN.json' with { type: 'json' }
import shared from '../../zh-CN.json' with { type: 'json' }

const CATALOGUE = { ...shared, ...features }
const TEMPLATES = { ...MESSAGES, ...CONSOLE_MESSAGES }
/** What only a server's command line does, and a restore, which needs Quorate to be stopped. */
const ALLOWED = /quorate (serve( --config)?|token create|config check|restore)|--config FILE|zone quorate/g
const RAW = /quorate [a-z]|(?<![\w-])--[a-z]|`|\bE(CONN|NOENT|ACCES)/

it.each([
  ['en', Object.keys(CATALOGUE)],
  ['zh-CN', Object.values(CATALOGUE)],
] as const)('no message in %s names a flag, a command or a raw code', (language, labels) => {
  const shown = [...labels, ...Object.values(TEMPLATES).map((text) => inLanguage(forWindow(text), language))]
  expect(shown.filter((text) => RAW.test(text.replace(ALLOWED, '')))).toEqual([])
})

it('no message of the console has the key of a derivation’s', () =>
  expect(Object.keys(CONSOLE_MESSAGES).filter((key) => key in MESSAGES)).toEqual([]))

it('an errno code becomes words', () =>
  expect(withErrnoWords('pg1: read ECONNRESET', 'en')).toBe('pg1: connection reset'))

it('every audited call has a name', () => {
  const named = Object.keys(AUDIT_LOG_ACTION_LABELS)
  const audited = Object.entries(consoleContract).flatMap(([name, call]) =>
    'isAudited' in call && call.isAudited && call.access !== 'read' && !name.startsWith('resources.') ? [name] : [],
  )
  expect(audited.filter((name) => !named.includes(name))).toEqual([])
})

it('every place of advice lists only messages that exist', () =>
  expect(
    Object.values(ADVICE_TARGETS)
      .flat()
      .filter((key) => !Object.keys(TEMPLATES).some((each) => `${each}.`.startsWith(`${key}.`))),
  ).toEqual([]))

it.each([
  ['advice.check-credentials', 'issue', 'n1', 'credentials'],
  ['advice.check-node', 'issue', 'n1', 'member'],
  ['advice.check-node', 'issue', null, 'topology'],
  ['advice.console-fault', 'notice.receiver-fails', null, 'receivers'],
  ['advice.some.rule', 'issue', 'n1', 'hosts'],
])('%s of %s on %s leads to %s', (advice, key, nodeId, target) => {
  const alert = {
    clusterId: 'c',
    code: advice.replace('advice.', ''),
    advice,
    nodeId,
    members: nodeId === null ? [] : [{ id: nodeId, name: nodeId }],
    sentence: { key, parameters: {} },
  }
  expect(stepOfAlert(alert, [{ code: 'some.rule', opens: 'hosts' }]).action).toEqual({ kind: 'open', target })
})
