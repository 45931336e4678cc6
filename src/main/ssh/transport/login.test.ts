import type { AuthContext } from 'ssh2'
import { expect, it } from 'vitest'
import { openTestNetwork, startTestServer } from '#test/integration/support/ssh-server'

/** First a key, then a code that the server asks for. */
const twoFactors = (): ((context: AuthContext) => void) => {
  let hasKey = false
  return (context) => {
    if (context.method === 'publickey' && context.signature !== undefined) hasKey = true
    if (context.method === 'publickey' && context.signature === undefined) context.accept()
    else if (context.method === 'publickey') context.reject(['keyboard-interactive'], true)
    else if (context.method === 'keyboard-interactive' && hasKey)
      context.prompt([{ prompt: 'Code: ', echo: true }], ([code]) =>
        code === '123456' ? context.accept() : context.reject(['keyboard-interactive']),
      )
    else context.reject(['publickey'])
  }
}

it('a server that wants a code after the key gets it, and the steps say which of them was right', async () => {
  const { settings } = await startTestServer({ login: twoFactors() })
  const { network, steps } = openTestNetwork(settings, {
    secret: ({ isRepeated }) => Promise.resolve(isRepeated ? '123456' : 'wrong'),
  })
  expect(await network.connect('db1')).toMatchObject({ ok: true })
  expect(steps.filter(({ step }) => step === 'login').map(({ text }) => text)).toEqual([
    `The server accepted key ${settings.identityFiles[0]}, and requires further authentication.`,
    'The server did not accept: keyboard-interactive authentication.',
    'Logged in as ops with keyboard-interactive authentication.',
  ])
})
