import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { fail, THIS_MACHINE } from '#core/base'
import { runScript } from '#main/ssh'
import type { Caller } from '#wire/handlers'
import { ThisMachine } from './this-machine'

const from = (channel: Caller['channel']) => ({ channel, access: 'admin' }) as Caller

function setUp({ isInUse = false, answer = false } = {}) {
  const confirm = vi.fn(async () => answer)
  const machine = new ThisMachine({ isInUse: () => isInUse, confirm })
  const hosts = machine.among({ isConnected: () => false, connect: async () => fail('not-reached', 'No SSH.') })
  return { machine, confirm, connect: () => hosts.connect(THIS_MACHINE) }
}

describe.skipIf(process.platform === 'win32')('this machine', () => {
  it.each([
    ['terminal', false, true, 0],
    ['window', true, true, 1],
    ['window', false, false, 1],
    ['browser', true, false, 0],
    ['api', true, false, 0],
  ] as const)('asked from a %s, with the answer %s, is allowed: %s', async (channel, answer, isAllowed, prompts) => {
    const { machine, confirm, connect } = setUp({ answer })
    expect((await connect()).ok).toBe(false)
    await Promise.all([machine.request(from(channel)), machine.request(from(channel))])
    expect([(await connect()).ok, confirm.mock.calls.length]).toEqual([isAllowed, prompts])
  })

  it('runs the scripts of saved host access, without the variables of the console', async () => {
    vi.stubEnv('QUORATE_PASSWORD', 'sesame')
    onTestFinished(() => void vi.unstubAllEnvs())
    const shell = await setUp({ isInUse: true }).connect()
    const result =
      shell.ok && (await runScript(shell.value, 'echo "[$QUORATE_PASSWORD]"; exit 3', AbortSignal.timeout(20_000)))
    expect(result).toEqual({ exitCode: 3, output: '[]\n' })
  })
})
