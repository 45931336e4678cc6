// The files of a worker share its environment.
import { afterAll, vi } from 'vitest'

afterAll(() => void vi.unstubAllEnvs())
