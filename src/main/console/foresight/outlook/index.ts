export { Outlook } from './outlook'
