/** Commands and connections multiplexed over a master `ssh` (ControlPath). Each has its own process. */
import { spawn } from 'node:child_process'
import { fail, ok, type Result } from '#core/base'
import type { RemoteProcess } from '../../connection'
import { SSH_LIMITS } from '../../limits'
import { ProcessStream } from './process-stream'

/** Uses only the master connection, with no fallback. No configuration is read, so none of its commands runs again. */
const multiplexArguments = (socket: string): readonly string[] => [
  '-F',
  'none',
  '-S',
  socket,
  '-o',
  'ProxyCommand=false',
]

/** What `ssh -v` prints once the server has opened the channel. Later standard error output comes from the host. */
const OPENED = /master session id: \d+\r?\n/

/** Opens a channel. Fails with `timeout` or `refused`, and the error output of `ssh`. */
export function openChannel(
  socket: string,
  args: readonly string[],
): Promise<Result<RemoteProcess, 'timeout' | 'refused'>> {
  return new Promise((resolve) => {
    const child = spawn('ssh', [...multiplexArguments(socket), '-v', ...args], { stdio: ['pipe', 'pipe', 'pipe'] })
    const stream = new ProcessStream(child)
    let [isOpen, stderrText] = [false, '']
    const refuse = (code: 'timeout' | 'refused'): void => {
      clearTimeout(timer)
      stream.destroy()
      resolve(fail(code, stderrText.replace(/^(debug1: |OpenSSH_).*\n/gm, '').trim()))
    }
    const timer = setTimeout(() => refuse('timeout'), SSH_LIMITS.channelTimeoutMs)
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      stderrText = (stderrText + text).slice(-SSH_LIMITS.stderrCharactersMax)
      const opened = isOpen ? null : OPENED.exec(stderrText)
      if (opened === null) return
      isOpen = true
      stderrText = stderrText.slice(opened.index + opened[0].length)
      clearTimeout(timer)
      resolve(ok({ stream, stderrTail: () => stderrText }))
    })
    child.once('error', () => refuse('refused')).once('close', () => void (isOpen || refuse('refused')))
  })
}

/**
 * Forwards a local UNIX socket to one on the host, because `ssh -W` supports only addresses. Returns false if that is
 * not allowed.
 */
export function forwardSocket(socket: string, localPath: string, remotePath: string): Promise<boolean> {
  const child = spawn(
    'ssh',
    [
      ...multiplexArguments(socket),
      '-O',
      'forward',
      '-L',
      `${localPath}:${remotePath.replace(/[\\:]/g, String.raw`\$&`)}`,
      '--',
      'host',
    ],
    { stdio: 'ignore', timeout: SSH_LIMITS.channelTimeoutMs },
  )
  return new Promise((resolve) => child.once('error', () => resolve(false)).once('exit', (code) => resolve(code === 0)))
}
