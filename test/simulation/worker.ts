/** One thread of `npm run sim`, which can plant bugs. */
import { serveJobs } from '#main/cli/managed/sim/job-runner'
import { plant } from './planted/switch'

serveJobs(plant)
