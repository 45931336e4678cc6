/**
 * Alerts, events and incidents are stored as a message key with parameters, and rendered with today's texts. Each
 * `*.messages.txt` lists the keys of a release, with the parameters that it stored. Never remove a line.
 */
import { expect, it } from 'vitest'
import { CONSOLE_MESSAGES } from '#contract/console-messages'
import { messagesOfRules } from '#contract/engines'
import { inLanguage } from '#core/base'
import { MESSAGES, type Templates } from '#core/observe'
import { ENGINES } from '#console/engines/driver-table'
import { read, under } from './project'

const RULES = ENGINES.flatMap(({ rules }) => rules)
const RELEASED = under('test/integration/data/interface', /\.messages\.txt$/).flatMap(({ name }) =>
  read(name).trim().split('\n'),
)

it.each(['en', 'zh-CN'] as const)(
  'every stored message has a text in %s that needs no further parameter',
  (language) => {
    const texts: Templates = { ...MESSAGES, ...CONSOLE_MESSAGES, ...messagesOfRules(RULES, language) }
    const problems = RELEASED.flatMap((line) => {
      const [key = '', ...stored] = line.split(' ')
      const text = texts[key]
      if (text === undefined) return `${key} has no text`
      const needed = Array.from(
        inLanguage(text, language).matchAll(/\{(?!standbyTerm\})(\w+)\}/g),
        ([, name = '']) => name,
      )
      return needed.filter((name) => !stored.includes(name)).map((name) => `${key} needs {${name}}`)
    })
    expect(RELEASED).not.toEqual([])
    expect(problems).toEqual([])
  },
)
