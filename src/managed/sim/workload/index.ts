export { clientsOf } from './client'
export { Workload } from './workload'
