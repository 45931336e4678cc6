export { generatePlan } from './plan'
