# refused: fencing.password
fencing: { password: s3cret }
