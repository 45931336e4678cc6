import { serveJobs } from './job-runner'

serveJobs(null)
