// Unit tests share a process, so the schedules of earlier tests would shift those of later ones.
import { beforeEach } from 'vitest'
import { resetPhases } from '#console/engines/polling/phase'

beforeEach(resetPhases)
