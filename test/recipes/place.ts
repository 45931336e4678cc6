export type Command = readonly [program: string, ...argv: string[]]
export type Environment = Readonly<Record<string, string>>

/**
 * Where one server runs: `Servers.place` on loopback, or `Host.place` on the test bed. Relative paths start at its
 * working directory. `Spawned` is a promise where spawning takes time, and void on loopback.
 */
export interface Place<Spawned = unknown> {
  /** Of the member. */
  readonly name: string
  /** Runs a tool to its end, and returns what it printed. Rejects if it fails. */
  run(command: Command): Promise<string>
  write(file: string, lines: readonly string[]): void
  /** Spawns the server, and does not wait until it listens. */
  serve(command: Command, env?: Environment): Spawned
}

export const fileText = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('')
