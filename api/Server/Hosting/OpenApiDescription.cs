using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Hosting.OpenApi;
using Cluster.Api.Server.Http;
using Cluster.Api.Server.Http.Endpoints;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;

namespace Cluster.Api.Server.Hosting;

/// <summary>What the OpenAPI document says beyond what the endpoints' types show.</summary>
internal static class OpenApiDescription
{
    private const string BearerScheme = "accessToken";

    public static void Configure(OpenApiOptions options)
    {
        // Earlier releases served this version, and generated clients depend on it.
        options.OpenApiVersion = OpenApiSpecVersion.OpenApi3_1;
        options.AddDocumentTransformer(async (document, context, cancellation) =>
        {
            document.Info = new OpenApiInfo
            {
                Title = "cluster",
                Version = "v1",
                Description = "Cluster membership, fencing and quorum. Every node serves the same API: reads return the "
                    + "answering node's view, and writes are forwarded to the leader. Errors are RFC 9457 documents; branch on "
                    + "their type.",
                License = new OpenApiLicense { Name = "Apache-2.0", Identifier = "Apache-2.0" },
            };
            document.Components ??= new OpenApiComponents();
            document.Components.SecuritySchemes = new Dictionary<string, IOpenApiSecurityScheme>
            {
                [BearerScheme] = new OpenApiSecurityScheme
                {
                    Type = SecuritySchemeType.Http,
                    Scheme = "bearer",
                    Description = "An access token (ID.SECRET), as printed once by 'clusterctl token issue --role'. The Unix socket needs no token.",
                },
            };
            document.Servers = [new OpenApiServer { Url = "/", Description = "The node that answers." }];
            OpenApiSchema problem = await context.GetOrCreateSchemaAsync(typeof(ProblemDocument), null, cancellation).ConfigureAwait(false);
            document.AddComponent(nameof(ProblemDocument), problem);
        });
        options.AddSchemaTransformer((schema, context, _) =>
        {
            // The type's own words are found only where a property must have a value.
            Type type = Nullable.GetUnderlyingType(context.JsonTypeInfo.Type) ?? context.JsonTypeInfo.Type;
            schema.Description ??= type.Name switch
            {
                nameof(ApiRole) => "A caller's role in the API. Each role includes the ones before it.",
                nameof(StopFailurePolicy) => "Whether a stop that fails gets the node fenced, or blocks the service.",
                nameof(ServiceQuorumPolicy) => "Whether a node without quorum keeps a service running, or stops it.",
                _ => null,
            };

            // What has no value is left out of documents, so nobody may count on finding it.
            foreach (JsonPropertyInfo property in context.JsonTypeInfo.Properties.Where(property => property.IsGetNullable))
            {
                schema.Required?.Remove(property.Name);
            }

            foreach (string field in RequiredInputs.FieldsOf(context.JsonTypeInfo.Type))
            {
                (schema.Required ??= new HashSet<string>()).Add(field);
            }

            return Task.CompletedTask;
        });
        options.AddOperationTransformer((operation, context, _) =>
        {
            IList<object> metadata = context.Description.ActionDescriptor.EndpointMetadata;
            string method = context.Description.HttpMethod ?? HttpMethods.Get;
            string path = "/" + context.Description.RelativePath;
            DescribeRole(operation, context, metadata, method);
            DescribeParameters(operation, metadata, method, path);
            DescribeAnswers(operation, method, path);
            DescribeProblems(operation, context, OperationProblems.Of(metadata, method, path));
            return Task.CompletedTask;
        });
    }

    private static void DescribeRole(OpenApiOperation operation, OpenApiOperationTransformerContext context, IList<object> metadata, string method)
    {
        if (RoleNeeded.Of(metadata, method) is { } role)
        {
            operation.Description = $"{operation.Description} Requires the role {role.ToString().ToLowerInvariant()}.".TrimStart();
            operation.Security = [new OpenApiSecurityRequirement { [new OpenApiSecuritySchemeReference(BearerScheme, context.Document)] = [] }];
        }
    }

    private static void DescribeParameters(OpenApiOperation operation, IList<object> metadata, string method, string path)
    {
        operation.Parameters ??= [];
        foreach (RequestHeaderMetadata header in metadata.OfType<RequestHeaderMetadata>())
        {
            operation.Parameters.Add(new OpenApiParameter { Name = header.Name, In = ParameterLocation.Header, Description = header.Description });
        }

        if (DryRun.IsWrite(method))
        {
            operation.Parameters.Add(new OpenApiParameter
            {
                Name = DryRun.Parameter,
                In = ParameterLocation.Query,
                Description = "true: run all checks and change nothing. The response is the one that the real request would get, with the header Dry-Run.",
            });
        }
        else if (IsRead(method, path))
        {
            operation.Parameters.Add(new OpenApiParameter
            {
                Name = ReadConsistency.Parameter,
                In = ParameterLocation.Query,
                Description = "linearizable: the response reflects everything acknowledged to any client before the request; "
                    + "this needs a majority. local (default): the answering node's view, with or without a majority.",
            });
        }

        foreach (OpenApiParameter parameter in operation.Parameters.OfType<OpenApiParameter>())
        {
            parameter.Schema = ParameterSchemas.Of(operation.OperationId ?? "", parameter.Name ?? "") ?? parameter.Schema;
            parameter.Required |= RequiredInputs.IsRequired(operation.OperationId, parameter.Name);
        }
    }

    private static void DescribeAnswers(OpenApiOperation operation, string method, string path)
    {
        string name = operation.OperationId ?? "";
        if (operation.RequestBody?.Content?.Values.FirstOrDefault() is OpenApiMediaType request)
        {
            request.Example = OperationExamples.Request(name);
        }

        foreach (OpenApiResponse response in (operation.Responses ?? []).Values.OfType<OpenApiResponse>())
        {
            if (response.Content?.TryGetValue("application/json", out IOpenApiMediaType? json) == true
                && json is OpenApiMediaType answer)
            {
                answer.Example = OperationExamples.Answer(name);
            }

            response.Headers = DryRun.IsWrite(method) ? Headers(
                    (DryRun.Header, "true after a dry run: nothing was changed."),
                    (ApiClient.WarningHeader,
                        "Percent-encoded: the services that the write stops, and the failovers that it ends."))
                : IsRead(method, path) ? Headers(
                    (ReadConsistency.AppliedHeader, "The log index up to which the response is complete."),
                    (ReadConsistency.ContactHeader, "Milliseconds since the node last knew that its leader had a majority; absent if it never has since it started."),
                    (ReadConsistency.StaleHeader, "true if the node is not part of a majority, so the response may be stale."))
                : response.Headers;
        }
    }

    /// <summary>Each with its type, by which a program decides.</summary>
    private static void DescribeProblems(OpenApiOperation operation, OpenApiOperationTransformerContext context, IReadOnlyList<ProblemKind> kinds)
    {
        operation.Responses ??= [];
        foreach (IGrouping<int, ProblemKind> status in kinds.GroupBy(kind => kind.Status))
        {
            operation.Responses[status.Key.ToString(CultureInfo.InvariantCulture)] = Problem([.. status], context.Document);
        }

        operation.Responses["default"] = Problem(ProblemKinds.Anywhere, context.Document);
    }

    private static OpenApiResponse Problem(IReadOnlyList<ProblemKind> kinds, OpenApiDocument? document) => new()
    {
        Description = string.Join("; ", kinds.Select(kind => $"{kind.Word}: {kind.Title}")) + ".",
        Content = new Dictionary<string, IOpenApiMediaType>
        {
            [ProblemWriter.MediaType] = new OpenApiMediaType
            {
                Schema = new OpenApiSchemaReference(nameof(ProblemDocument), document),
                Examples = kinds.ToDictionary(kind => kind.Word, IOpenApiExample (kind) => new OpenApiExample
                {
                    Summary = kind.Title,
                    Value = new JsonObject
                    {
                        ["type"] = kind.Type,
                        ["title"] = kind.Title,
                        ["status"] = kind.Status,
                        ["detail"] = "The cause and the remedy.",
                    },
                }),
            },
        },
    };

    private static Dictionary<string, IOpenApiHeader> Headers(params (string Name, string Description)[] headers) => headers.ToDictionary(
        header => header.Name,
        IOpenApiHeader (header) => new OpenApiHeader { Description = header.Description, Schema = new OpenApiSchema { Type = JsonSchemaType.String } });

    private static bool IsRead(string method, string path) => !DryRun.IsWrite(method) && path.StartsWith("/v1/", StringComparison.Ordinal);
}
