/** Runs a host's ProxyCommand as the stream under ssh2. For Windows, whose `ssh` cannot share a connection. */
import { spawn } from 'node:child_process'
import type { Duplex } from 'node:stream'
import { IN_BACKGROUND, killTree } from '../../programs'
import { ProcessStream } from './system/process-stream'

export function runProxyCommand(command: string): Duplex {
  const child = spawn(command, { shell: true, ...IN_BACKGROUND })
  const stream = new ProcessStream(child, () => killTree(child))
  child.on('error', (error) => stream.destroy(error)).stderr.resume()
  return stream
}
