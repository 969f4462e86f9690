# refused: terminationGracePeriodSeconds
terminationGracePeriodSeconds: 14s
