import { expect, test } from 'vitest'
import { parseConfig } from '#main/config'

const parse = (text) => parseConfig(text, '/etc/quorate/quorate.yaml', { TOKEN: 'sesame' })

test('a function gets absolute paths, its secrets and its limits', () => {
  const { value } = parse(`functions:
  - { name: vip, on: [leader.changed], command: [./vip.sh, ../pool, eth0], timeout: 5s, memory: 1G, env: { A: 1, B: { valueEnv: TOKEN } } }
functionSettings: { prices: { run: 2 } }`)
  expect(value.functions).toMatchObject([
    {
      command: ['/etc/quorate/vip.sh', '/etc/pool', 'eth0'],
      timeoutMs: 5_000,
      memoryBytes: 2 ** 30,
      env: { A: '1' },
      secrets: { B: 'sesame' },
    },
  ])
  expect(value.functionSettings).toEqual({ concurrency: 16, prices: { run: 2, cpuSecond: 0, gibSecond: 0 } })
})

test.each([
  ['{ name: f, command: [a] }', 'needs a trigger'],
  ['{ name: f, command: [a], schedule: daily }', 'not a cron schedule'],
  ['{ name: f, command: [./a], on: [http], host: db1 }', 'absolute path'],
  ['{ name: f, command: [a], on: [http], memory: 1K }', 'from 16M'],
  ['{ name: f, command: [a], on: [http] }, { name: F, command: [a], on: [http] }', 'name'],
])('%s is a mistake', (entries, message) => {
  expect(parse(`functions: [${entries}]`).mistakes.map((each) => each.message)).toEqual([
    expect.stringContaining(message),
  ])
})
