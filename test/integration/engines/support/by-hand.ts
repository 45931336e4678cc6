/** Does on a real server what the refusals of `set` print, and asks the server for the result. */
import { expect } from 'vitest'
import type { Target } from '#contract/engines'
import type { Refusal } from '#contract/operations'
import { parseAssignment } from '#contract/plans'
import { present } from '#core/base'
import { value } from '../../support/console'
import { watch } from './watched'

export interface Server {
  readonly target: Target
  /** With the engine's own client. */
  run(command: string): Promise<unknown>
  /** Appends a line to its configuration file. */
  save(line: string): void
  /** `flags` are shell words, which follow its other arguments. */
  restart(flags: readonly string[]): Promise<void>
  show(name: string): Promise<string>
}

/** What is typed, and what the server then shows. `secret` is typed in place of the placeholder. */
export type Case = readonly [typed: string, shown: string, how?: 'secret' | 'restart' | 'unsaved']

async function refusalsOf({ target }: Server): Promise<(typed: string) => Promise<Refusal>> {
  const { client, clusterId, untilSeen } = await watch(target)
  await untilSeen('a response', ({ moment }) => moment.observations[0]?.reachability === 'ok')
  return async (typed) => {
    const input = { settings: [present(parseAssignment(typed), 'it is an assignment')] }
    const reply = value(await client.call('operations.plan', { clusterId, verb: 'set', input, waive: [] }))
    if ('plan' in reply) throw new Error(`${typed} was planned.`)
    return reply.refusal
  }
}

/** Returns whether the lines ask for a restart. */
async function follow(server: Server, lines: readonly string[], flags: string[]): Promise<boolean> {
  const fallback = lines.findIndex((line) => line.includes('Only if the server answers that the variable is read-only'))
  for (const [at, line] of lines.entries()) {
    const [, place, text = ''] = /^(?:--|#) Put this (on the command line|.*?(?:file|conf))[^:]*: (.*)/.exec(line) ?? []
    if (place === 'on the command line') flags.push(text)
    else if (place !== undefined) server.save(text)
    else if (at === fallback - 1) {
      const error = await server.run(line).then(() => null, String)
      if (error === null) return false
      expect.soft(error).toMatch(/read only variable/)
    } else if (!/^(--|#)/.test(line)) await server.run(line)
  }
  return lines.some((line) => /^\S+ Then restart/.test(line))
}

/** Each value must be in effect at once unless it takes a restart, and after a restart unless it cannot be saved. */
export async function expectCommandsWork(server: Server, cases: readonly Case[], errors: readonly Case[]) {
  const refusalOf = await refusalsOf(server)
  for (const [typed, said] of errors) {
    const { code, message, advice } = await refusalOf(typed)
    expect
      .soft([code, `${message.en} ${advice?.en ?? ''}`.trim().replace(/^\S+ has no/, 'has no')])
      .toEqual(['bad-argument', said])
  }
  const printed: string[] = []
  for (const [typed] of cases) {
    const { message, advice } = await refusalOf(typed)
    printed.push(present(advice, message.en).en)
  }
  const flags: string[] = []
  const nameIn = (typed: string): string => typed.slice(0, typed.indexOf('='))
  for (const [at, [typed, shown, how]] of cases.entries()) {
    const [advice = '', secret] = [printed[at], typed.slice(nameIn(typed).length + 1)]
    if (how === 'secret') expect.soft(advice).not.toContain(secret)
    const lines = (how === 'secret' ? advice.replaceAll('VALUE', secret) : advice).split('\n').slice(1)
    const needsRestart = await follow(server, lines, flags).catch((error: unknown) => String(error))
    expect.soft(needsRestart, advice).toBe(how === 'restart')
    if (needsRestart === false) await expect.poll(() => server.show(nameIn(typed)), { message: advice }).toBe(shown)
  }
  await server.restart(flags)
  for (const [at, [typed, shown, how]] of cases.entries())
    if (how !== 'unsaved') expect.soft(await server.show(nameIn(typed)), printed[at]).toBe(shown)
}
