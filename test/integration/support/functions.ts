/** A server with functions, driven as an operator would. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { runHere } from './command-here'
import { temporaryFolder } from './folders'
import { quorate, type Running } from './quorate'
import { until } from './until'

type Server = Running & { readonly url: string }

export function functionsWorkplace() {
  const folder = temporaryFolder()
  const data = path.join(folder, 'data')
  const attempt = (...argv: string[]) => {
    const at = argv.includes('--') ? argv.indexOf('--') : argv.length
    return runHere(...argv.toSpliced(at, 0, '--data', data, '--json'))
  }
  /** Runs a command that must succeed, and returns its JSON. */
  async function cli<Json>(...argv: string[]): Promise<Json> {
    const { code, stdout, stderr } = await attempt(...argv)
    expect({ argv, code, stderr }).toMatchObject({ code: 0 })
    return JSON.parse(stdout) as Json
  }
  return {
    folder,
    data,
    attempt,
    cli,
    async serve(...flags: string[]): Promise<Server> {
      const running = quorate(['serve', '--data', data, '--port', '0', ...flags], null)
      onTestFinished(async () => void (running.child.kill(), await running.ended))
      const printed = (): string => running.told.stdout + running.told.stderr
      return {
        ...running,
        url: await until('the address', 60_000, () => /http:\/\/127.0.0.1:\d+/.exec(printed())?.[0], printed),
      }
    },
    write(name: string, text: string): string {
      writeFileSync(path.join(folder, name), text, { mode: 0o755 })
      return path.join(folder, name)
    },
    lines: (name: string): string[] =>
      existsSync(path.join(folder, name)) ? readFileSync(path.join(folder, name), 'utf8').split('\n').slice(0, -1) : [],
  }
}

export const callFunction = (server: Server, token: string, name: string, input: unknown): Promise<Response> =>
  fetch(`${server.url}/api/v1/functions/${name}/calls`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}` },
    body: JSON.stringify({ input }),
  })
