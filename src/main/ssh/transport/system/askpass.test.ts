import { expect, test } from 'vitest'
import type { SecretPrompt } from '../../connection'
import { NON_INTERACTIVE } from '../../open'
import type { HostSettings } from '../../settings'
import { respondToPrompt, AskpassParser } from './askpass'

const settings = {
  name: 'db1',
  user: 'ops',
  address: '10.0.0.5',
  port: 22,
  via: [],
  userKnownHostsFiles: ['/known'],
} as unknown as HostSettings

async function asked(text: string, marksServers = true): Promise<SecretPrompt | null> {
  let seen: SecretPrompt | null = null
  const secret = (question: SecretPrompt): Promise<null> => {
    seen = question
    return Promise.resolve(null)
  }
  await respondToPrompt(text, false, {
    questions: { ...NON_INTERACTIVE, secret },
    settings,
    find: () => settings,
    marksServers,
    acceptNew: false,
  })
  return seen
}

test.each([
  ["Enter passphrase for key '/home/ops/.ssh/id_ed25519': ", 'passphrase', '/home/ops/.ssh/id_ed25519'],
  [
    'Enter PIN for ED25519-SK key /home/ops/.ssh/id_sk: ',
    'passphrase',
    'Enter PIN for ED25519-SK key /home/ops/.ssh/id_sk',
  ],
  ["ops@10.0.0.5's password: ", 'password', 'ops@10.0.0.5'],
  ['(ops@10.0.0.5) Verification code: ', 'answer', '(ops@10.0.0.5) Verification code: '],
])('%s is a %s', async (text, kind, about) =>
  expect(await asked(text)).toMatchObject({ kind, text: about, host: 'db1' }),
)

test('a server that imitates a question of ssh gets no answer that was given before', async () => {
  expect(await asked("(ops@10.0.0.5) Enter passphrase for key '/home/ops/.ssh/id_ed25519': ")).toMatchObject({
    kind: 'answer',
  })
  expect(await asked("(ops@10.0.0.5) ops@10.0.0.6's password: ")).toMatchObject({ kind: 'answer' })
  expect(await asked("Enter passphrase for key '/home/ops/.ssh/id_ed25519': ", false)).toMatchObject({ kind: 'answer' })
})

test('a question of several lines is found among other words, and only by its mark', () => {
  const finder = new AskpassParser('mark')
  const lines = ['debug1: one', 'mark 12 text', 'Two lines,', 'in one question?', 'mark', 'other 12 text']
  expect(lines.map((line) => finder.parseLine(line))).toEqual([
    'debug1: one',
    null,
    null,
    null,
    { process: '12', kind: 'text', text: 'Two lines,\nin one question?' },
    'other 12 text',
  ])
})
