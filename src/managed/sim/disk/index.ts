export { SimulatedDisk } from './disk'
