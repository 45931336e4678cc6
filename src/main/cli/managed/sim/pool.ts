/** A pool of worker threads that run jobs until none is left, the time is up, or the pool is stopped. */
import { Worker } from 'node:worker_threads'
import type { WorkerMessage, Job } from './jobs'

/**
 * Almost everything that a run allocates is garbage when it ends. With a young generation of this size, little of it is
 * copied before then.
 */
const YOUNG_GENERATION_MB = 384

export interface PoolOptions {
  readonly workerFile: string
  readonly jobs: number
  /** Returns the next job, or null if none is left. */
  readonly next: () => Job | null
  readonly onMessage: (message: Exclude<WorkerMessage, { kind: 'done' }>) => void
  /** When aborted, each thread stops after its current seed. */
  readonly stop: AbortSignal
}

export async function runPool({ workerFile, jobs, next, onMessage, stop }: PoolOptions): Promise<void> {
  const shared = new SharedArrayBuffer(4)
  const flag = new Int32Array(shared)
  const onStop = (): void => {
    Atomics.store(flag, 0, 1)
  }
  stop.addEventListener('abort', onStop)
  const work = async (): Promise<void> => {
    const first = stop.aborted ? null : next()
    if (first === null) return
    const worker = new Worker(workerFile, {
      workerData: shared,
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB },
    })
    try {
      await new Promise<void>((resolve, reject) => {
        worker.on('error', reject)
        worker.on('exit', (code) => {
          reject(new Error(`A thread ended with ${code}.`))
        })
        worker.on('message', (message: WorkerMessage) => {
          if (message.kind !== 'done') {
            onMessage(message)
            return
          }
          const job = stop.aborted ? null : next()
          if (job === null) resolve()
          else worker.postMessage(job)
        })
        worker.postMessage(first)
      })
    } finally {
      await worker.terminate()
    }
  }
  try {
    await Promise.all(Array.from({ length: jobs }, work))
  } finally {
    stop.removeEventListener('abort', onStop)
  }
}
