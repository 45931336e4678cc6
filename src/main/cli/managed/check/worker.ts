/** The child process of `quorate check`. Its argument is the job, and its standard input the history. */
import { buffer } from 'node:stream/consumers'
import { runJob, type CheckJob, type JobEvent } from './check-job'
import { standardInput } from '#main/terminal/input'

const interrupted = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => interrupted.abort())
process.on('disconnect', () => process.exit())

const emit = (event: JobEvent): void => void process.send?.(event)
const job = JSON.parse(process.argv[2] ?? '') as CheckJob
const bytes = await buffer(standardInput())
emit({ kind: 'progress', text: 'parsing the history' })
emit({ kind: 'done', outcome: await runJob(bytes, job, emit, interrupted.signal) })
