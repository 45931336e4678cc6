import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { PRIVILEGES } from '#main/ssh/shell'
import { launchedScript, parseLaunched, prelude } from './launched'
import { networkScript, parseNetwork } from './network'

const SETTINGS = ['peer-url', 'DB_NAME', 'scope']
const SERVER = `const server = require('net').createServer().listen(0, '127.0.0.1', () => console.log(String(server.address().port)))`

it.runIf(process.platform === 'linux')(
  'a host returns the named settings and the listeners, and no secret',
  async () => {
    const cwd = mkdtempSync(path.join(tmpdir(), 'formation-'))
    writeFileSync(path.join(cwd, 'db.yml'), 'scope: shop\nlogin:\n  password: hunter2\n')
    const words = ['-e', SERVER, '--', '--peer-url', 'http://a:1', '--password=hunter2', 'db.yml']
    const server = spawn(process.execPath, words, { cwd, env: { DB_NAME: 'a', DB_PASSWORD: 'hunter2' } })
    onTestFinished(() => {
      server.kill()
      rmSync(cwd, { recursive: true })
    })
    const port = Number(await once(server.stdout, 'data'))
    const run = (script: string): string =>
      execFileSync('sh', [
        '-c',
        `${PRIVILEGES}\n${prelude(SETTINGS, ['*'], server.pid ?? null)}\n${script}\n:`,
      ]).toString()

    const output = run(launchedScript(SETTINGS, { host: 'db1' }))
    expect(output).not.toContain('hunter2')
    expect(parseLaunched(output)).toEqual({
      isRunning: true,
      options: new Map([['peer-url', 'http://a:1']]),
      environment: new Map([['DB_NAME', 'a']]),
      files: [{ path: 'db.yml', text: 'scope: shop\nlogin:' }],
    })
    expect(parseNetwork(run(networkScript([], [port])))?.listeners).toContainEqual({
      host: '127.0.0.1',
      port,
      isOwn: true,
    })
  },
)
