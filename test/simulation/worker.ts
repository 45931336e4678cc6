/** One thread of `npm run sim`, which can plant bugs. */
import { serveJobs } from '../../src/main/cli/sim/job-runner'
import { plant } from './planted/switch'

serveJobs(plant)
