import { nemesis, SUBJECTS } from '../../bed/nemesis'

nemesis('mongodb', SUBJECTS.mongodb)
