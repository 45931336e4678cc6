import { serveJobs } from './answer-jobs'

serveJobs(null)
