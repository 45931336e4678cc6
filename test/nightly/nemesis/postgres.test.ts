import { nemesis, SUBJECTS } from '../../bed/nemesis'

nemesis('postgres', SUBJECTS.postgres)
