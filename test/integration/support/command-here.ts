/**
 * The `quorate` command in this process, for a hundredth of the cost: where the story is not about its process, its
 * input or its signals.
 */
import { runProgram } from '#main/cli/program'

const needsProcess = (): never => {
  throw new Error('This command needs a process of its own.')
}

export async function runHere(...argv: readonly string[]) {
  const told = { stdout: '', stderr: '' }
  const code = await runProgram(argv, {
    version: '0.0.0-test',
    dataDirectory: '/dev/null/none',
    environment: process.env,
    serve: needsProcess,
    up: needsProcess,
    write: {
      out: (text) => {
        told.stdout += text
      },
      err: (text) => {
        told.stderr += text
      },
    },
    simulator: { workerFile: '', isTerminal: false, stop: needsProcess },
  })
  return { code, ...told }
}
