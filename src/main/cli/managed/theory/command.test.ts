import { describe, expect, it, vi } from 'vitest'
import { SCENARIOS } from '#managed/theory'
import { processTerminal } from '#main/terminal/prompts'
import type { Outcome } from '../../outcome'
import { theoryCommand } from './command'

async function run(args: string, stop = new AbortController().signal, terminal?: string[]): Promise<Outcome> {
  let outcome: Outcome = { exitCode: -1 }
  await theoryCommand(
    { stop: () => stop, write: { err: (text) => terminal?.push(text) }, isTerminal: terminal !== undefined },
    (ended) => {
      outcome = ended
    },
  ).parseAsync(args.split(' '), { from: 'user' })
  return outcome
}
const jsonOf = ({ stdout = '' }: Outcome): unknown => JSON.parse(stdout)

describe('quorate theory', () => {
  it('lists the scenarios', async () => {
    expect(jsonOf(await run('list --json'))).toEqual({
      version: 1,
      scenarios: SCENARIOS.map(({ id, title, chapter }) => ({ id, title: title.en, chapter })),
    })
    expect((await run('list')).stdout).toMatch(/^Consistency\n +11 +strong-consistency +Strong/m)
  })

  it('runs either half', async () => {
    const holds = await run('run read-your-writes --seed 9 --json')
    expect([holds.exitCode, jsonOf(holds)]).toEqual([
      0,
      {
        version: 1,
        id: 'read-your-writes',
        half: 'holds',
        seed: 9,
        runs: 13,
        asExpected: true,
        sentence: expect.stringMatching(/^It holds/) as string,
      },
    ])
    expect(await run('run read-your-writes --breaks')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/✓ It breaks without[^]*✗ read null/) as string,
    })
  })

  it('makes real handshakes for the scenario quantum', async () => {
    expect(await run('run quantum')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/X25519MLKEM768 +1\d{3} +1\d{3} +[\d.]+ ms/) as string,
    })
  })

  it('does not call a search that was stopped a success', async () => {
    const stopped = await run('run cap --breaks --json', AbortSignal.abort())
    expect([stopped.exitCode, jsonOf(stopped)]).toMatchObject([
      1,
      { runs: 1, asExpected: false, sentence: 'The search was stopped after 1 of 1000 runs, so it has no verdict.' },
    ])
  })

  it('shows the progress of a search on a terminal, and clears it, but not beside JSON', async () => {
    const terminal: string[] = []
    const showStatus = vi.spyOn(processTerminal(), 'showStatus')
    await run('run cap --breaks --json', AbortSignal.abort(), terminal)
    await run('run cap --breaks', AbortSignal.abort(), terminal)
    expect(showStatus.mock.calls).toEqual([['No counterexample in 1 of 1000 runs. Ctrl-C stops the search.'], [null]])
  })

  it.each([
    ['run causal', 'Try causal-consistency'],
    ['run 2', 'Try cap'],
    ['run pbft --real', 'choose one of cap'],
    ['run crash-faults --real --breaks', 'can only run in the simulator'],
    ['run cap --real --breaks', 'can only run in the simulator'],
    ['run zebra', 'quorate theory list'],
    ['run cap --seed 4294967296', 'is not a valid seed'],
  ])('refuses %s', async (args, hint) => {
    expect(await run(args)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(hint) as string })
  })
})
