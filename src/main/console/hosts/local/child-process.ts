/** Runs agents as plain Node child processes. Each message is one line of core/base JSON on stdin or stdout. */
import { spawn, type ChildProcessByStdio } from 'node:child_process'
import type { Readable, Writable } from 'node:stream'
import { StringDecoder } from 'node:string_decoder'
import { fail, fromJson, ok, t, toJson } from '#core/base'
import { AGENT_LIMITS } from '#contract/agent'
import { agentArguments } from '#main/installed'
import type { ForkAgent, ForkedProcess } from '../../fork'

export interface ChildProcessOptions {
  /** Path of the bundled agent script. */
  readonly agentEntry: string
  readonly log: { warn(text: string): void }
}

type Child = ChildProcessByStdio<Writable, Readable, Readable>

const STDERR_CHARACTERS_MAX = 2_000

export function childProcesses({ agentEntry, log }: ChildProcessOptions): ForkAgent {
  return (name) =>
    new Promise((resolve) => {
      // Separate process group, so that Ctrl+C in the terminal reaches only the console.
      const child = spawn(process.execPath, agentArguments(agentEntry), {
        stdio: ['pipe', 'pipe', 'pipe'],
        detached: process.platform !== 'win32',
        windowsHide: true,
        env: agentEnvironment(),
      })
      child.once('error', (error) =>
        resolve(
          fail(
            'start-failed',
            t`The process for ${name} could not be started: ${error.message}.`,
            t`The system may be out of processes or memory.`,
          ),
        ),
      )
      child.once('spawn', () => resolve(ok(wrapChildProcess(child, name, log))))
    })
}

/** Returns an agent's environment: only the variables that Node itself needs. */
function agentEnvironment(): NodeJS.ProcessEnv {
  const allowed = ['PATH', 'HOME', 'LANG', 'TZ', 'TMPDIR', 'SystemRoot', 'TEMP', 'NODE_COMPILE_CACHE']
  return Object.fromEntries(allowed.flatMap((key) => (process.env[key] === undefined ? [] : [[key, process.env[key]]])))
}

function wrapChildProcess(child: Child, name: string, log: { warn(text: string): void }): ForkedProcess {
  let stderr = ''
  child.stderr.setEncoding('utf8')
  child.stderr.on('data', (text: string) => void (stderr = (stderr + text).slice(-STDERR_CHARACTERS_MAX)))
  // A killed node causes a broken pipe; its exit event reports the cause.
  child.stdin.on('error', () => {})
  return {
    pid: child.pid ?? -1,
    listen: (onMessage, onExit) => {
      let hasWarned = false
      // Leave the agent running: it may be a voter, and would send the same line again after a restart.
      splitLines(
        child.stdout,
        AGENT_LIMITS.lineBytesMax,
        (line) => onMessage(parseLine(line)),
        () => {
          if (!hasWarned)
            log.warn(`${name} sent a line of more than ${AGENT_LIMITS.lineBytesMax} bytes. Such lines are skipped.`)
          hasWarned = true
        },
      )
      // 'close', not 'exit': the last messages have been read by then.
      child.once('close', (code, signal) => {
        if (code !== 0 && signal === null && stderr) log.warn(`${name} exited with exit code ${code}: ${stderr.trim()}`)
        onExit({ code, signal })
      })
    },
    post: (message) => {
      if (child.stdin.writable) child.stdin.write(`${toJson(message)}\n`)
    },
    kill: (signal) => child.kill(signal),
  }
}

function parseLine(line: string): unknown {
  try {
    return fromJson(line)
  } catch {
    return null
  }
}

/** Splits a UTF-8 stream into lines, buffering at most one. Oversized lines are skipped. */
function splitLines(
  stream: Readable,
  lineBytesMax: number,
  onLine: (line: string) => void,
  onTooLong: () => void,
): void {
  const decoder = new StringDecoder('utf8')
  /** Null while skipping an oversized line. */
  let parts: string[] | null = []
  let length = 0
  stream.on('data', (chunk: Buffer) => {
    const pieces = decoder.write(chunk).split('\n')
    for (const [index, piece] of pieces.entries()) {
      parts?.push(piece)
      length += piece.length
      if (parts !== null && length > lineBytesMax) {
        parts = null
        onTooLong()
      }
      if (index === pieces.length - 1) return
      const line = parts?.join('')
      parts = []
      length = 0
      if (line) onLine(line)
    }
  })
}
