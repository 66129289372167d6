// Prints the answer to a query. Arguments: a connection string, and the query.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/jackc/pgx/v4"
)

func main() {
	ctx := context.Background()
	connection, err := pgx.Connect(ctx, os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	defer connection.Close(ctx)
	var answer string
	if err := connection.QueryRow(ctx, os.Args[2]).Scan(&answer); err != nil {
		log.Fatal(err)
	}
	fmt.Println(answer)
}
